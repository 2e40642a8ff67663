"""slow-syncs.py FILE COMMAND...: runs the command in this process, and delays its syncs by the milliseconds in FILE.

The file is read at each sync. A seccomp filter hands only the syncs to a child process, so unlike under strace all
other system calls run at full speed. See seccomp_unotify(2); it needs Linux 5.19.
"""
import ctypes
import fcntl
import os
import pathlib
import platform
import select
import struct
import sys
import threading

# The numbers of seccomp, fsync, fdatasync and msync.
SECCOMP, *SYNCS = {"x86_64": (317, 74, 75, 26), "aarch64": (277, 82, 83, 227)}[platform.machine()]
LOAD, JUMP_IF_EQUAL, RETURN = 0x20, 0x15, 0x06
ALLOW, NOTIFY = 0x7FFF0000, 0x7FC00000
NO_NEW_PRIVS, SET_MODE_FILTER, NEW_LISTENER, WAIT_KILLABLE = 38, 1, 8, 32
RECEIVE, SEND, CONTINUE = 0xC0502100, 0xC0182101, 1


def install_filter():
    steps = [(LOAD, 0, 0, 0)]
    steps += [(JUMP_IF_EQUAL, len(SYNCS) - at, 0, number) for at, number in enumerate(SYNCS)]
    steps += [(RETURN, 0, 0, ALLOW), (RETURN, 0, 0, NOTIFY)]
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
    program = struct.pack("HP", len(steps), ctypes.addressof(code))
    libc = ctypes.CDLL(None, use_errno=True)
    libc.prctl(NO_NEW_PRIVS, 1, 0, 0, 0)
    descriptor = libc.syscall(SECCOMP, SET_MODE_FILTER, NEW_LISTENER | WAIT_KILLABLE, program)
    if descriptor < 0:
        sys.exit(f"cannot install a seccomp filter, which needs Linux 5.19: {os.strerror(ctypes.get_errno())}")
    return descriptor


def control(operation, message):
    """Returns False if the sync was interrupted, or its thread has ended."""
    try:
        fcntl.ioctl(listener, operation, message)
    except FileNotFoundError:
        return False
    return True


listener, command = install_filter(), os.pidfd_open(os.getpid())
if os.fork() > 0:
    os.execvp(sys.argv[2], sys.argv[2:])
while command not in select.select([listener, command], [], [])[0]:
    notice = bytearray(80)
    if control(RECEIVE, notice):
        seconds = int(pathlib.Path(sys.argv[1]).read_text() or 0) / 1000
        threading.Timer(seconds, control, (SEND, notice[:8] + struct.pack("qiI", 0, 0, CONTINUE))).start()
