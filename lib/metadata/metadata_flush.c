/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/metadata_flush.h"

#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

#include "lib/daemon/pv_links.h"
#include "lib/lvm/guarded_io.h"
#include "lib/metadata/pvlist.h"

int metadata_flush_device(const char *path, struct cm_errmsg *err)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC);	/* udev would rescan it after a writer */
	int r = fd < 0 || guarded_fdatasync(fd) ? -errno : 0;

	if (r)
		cm_err_set(err, "cannot flush the metadata on %s: %s", path, cm_strerror(r));
	/* That may have been its only report of a lost cache, which held the writes of mirrors. */
	if (r && fd >= 0 && !guarded_fdatasync(fd))
		pv_flush_error_report(path);
	if (fd >= 0)
		(void)close(fd);
	return r;
}

int metadata_flush_pv(const char *path, struct cm_errmsg *err)
{
	return *path != '/' || pvlist_is_suspended(path) ? 0 : metadata_flush_device(path, err);
}

static bool may_hold_text(const struct vgtext_pv *pv)
{
	uint64_t stamp;

	return !vgtext_pv_is_absent(pv) && !pvlist_is_suspended(pv->path) &&
	       (vgtext_stamp(pv, &stamp) || stamp);
}

int metadata_flush(const struct vgtext_pvs *pvs, struct cm_errmsg *err)
{
	int result = 0;

	for (const struct vgtext_pv *pv = pvs->pv; pv < pvs->pv + pvs->count; pv++) {
		int r = may_hold_text(pv) ? metadata_flush_device(pv->path, err) : 0;

		result = r ? r : result;
	}
	return result;
}

int metadata_flush_text(const char *text, const char *vg, struct cm_errmsg *err)
{
	struct vgtext_pvs *pvs;
	int r = vgtext_pvs_from_text(text, vg, &pvs, err);

	if (r)
		return r;
	r = metadata_flush(pvs, err);
	vgtext_pvs_free(pvs);
	return r;
}
