// Preloaded into a node, so that a test controls its disk in any language. While the file
// $SHIM_FAIL exists, a sync is slow and then fails. Otherwise the file $SHIM_SYNCED gets the size
// of what was synced, so that the test can cut off the rest, as a power failure would.
#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

int fsync(int descriptor) {
  struct stat status;
  if (fstat(descriptor, &status) != 0) return -1;
  if (!S_ISREG(status.st_mode)) return 0;
  if (access(getenv("SHIM_FAIL"), F_OK) == 0) {
    usleep(200 * 1000);  // an acknowledgment that was sent too early has time to arrive
    errno = EIO;
    return -1;
  }
  return truncate(getenv("SHIM_SYNCED"), status.st_size);
}

int fdatasync(int descriptor) { return fsync(descriptor); }
