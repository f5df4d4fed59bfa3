/* Preloaded into a node: its syncs wait for as long as the file $HANGING_DISK exists. While $HANGING_DISK.but-log exists, only
 * the syncs of files outside the folder "log" do. Freezing a real file system needs more rights than a test's namespace has. */
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static int is_in_log(int descriptor) {
    char link[64], path[PATH_MAX] = "";
    snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
    return readlink(link, path, sizeof path - 1) > 0 && strstr(path, "/replica/log");
}

static void wait_for_disk(int descriptor) {
    const char *file = getenv("HANGING_DISK");
    char but_log[PATH_MAX];
    if (!file) return;
    snprintf(but_log, sizeof but_log, "%s.but-log", file);
    while (access(file, F_OK) == 0 || (access(but_log, F_OK) == 0 && !is_in_log(descriptor))) usleep(5000);
}

int fsync(int descriptor) {
    wait_for_disk(descriptor);
    return syscall(SYS_fsync, descriptor);
}

int fdatasync(int descriptor) {
    wait_for_disk(descriptor);
    return syscall(SYS_fdatasync, descriptor);
}
