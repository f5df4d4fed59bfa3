/* Preloaded into a node: its syncs wait for as long as the file $HANGING_DISK exists. Freezing a real file system needs
 * more rights than a test's namespace has. */
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static void wait_for_disk(void) {
    const char *file = getenv("HANGING_DISK");
    while (file && access(file, F_OK) == 0) usleep(5000);
}

int fsync(int descriptor) {
    wait_for_disk();
    return syscall(SYS_fsync, descriptor);
}

int fdatasync(int descriptor) {
    wait_for_disk();
    return syscall(SYS_fdatasync, descriptor);
}
