/* SPDX-License-Identifier: GPL-2.0-only */
/* iface_standard.c - the interfaces of the D-Bus specification. */
#include "daemons/cmirror-dbusd/iface.h"

const struct iface iface_peer = {
	.name = "org.freedesktop.DBus.Peer",
	.method = (const struct method[]){
		{ "Ping", .id = METHOD_PEER },
		{ "GetMachineId", METHOD_PEER, .out = { "s", "machine_uuid" } },
		{},
	},
};

const struct iface iface_introspectable = {
	.name = "org.freedesktop.DBus.Introspectable",
	.method = (const struct method[]){
		{ "Introspect", METHOD_INTROSPECT, .out = { "s", "xml_data" } },
		{},
	},
};

const struct iface iface_properties = {
	.name = "org.freedesktop.DBus.Properties",
	.method = (const struct method[]){
		{ "Get", METHOD_GET, { { "s", "interface_name" }, { "s", "property_name" } },
		  { "v", "value" } },
		{ "GetAll", METHOD_GET_ALL, { { "s", "interface_name" } }, { "a{sv}", "props" } },
		{ "Set", METHOD_SET,
		  .in = { { "s", "interface_name" }, { "s", "property_name" }, { "v", "value" } } },
		{},
	},
	.signal = (const struct signal[]){
		{ "PropertiesChanged", { { "s", "interface_name" },
					 { "a{sv}", "changed_properties" },
					 { "as", "invalidated_properties" } } },
		{},
	},
};

const struct iface iface_objects = {
	.name = "org.freedesktop.DBus.ObjectManager",
	.method = (const struct method[]){
		{ "GetManagedObjects", METHOD_GET_OBJECTS,
		  .out = { "a{oa{sa{sv}}}", "objpath_interfaces_and_properties" } },
		{},
	},
	.signal = (const struct signal[]){
		{ "InterfacesAdded", { { "o", "object_path" },
				       { "a{sa{sv}}", "interfaces_and_properties" } } },
		{ "InterfacesRemoved", { { "o", "object_path" }, { "as", "interfaces" } } },
		{},
	},
};
