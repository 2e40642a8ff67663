package io.stele.node.platform;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/**
 * The IDs with which Linux checks one thread's access to files, and which own the files that it creates. Threads that
 * it starts inherit them. The process stays root's for other purposes, such as signals and the programs that it runs.
 *
 * @param readsAll whether the thread has root's right to read any file
 */
public record FileIdentity(int uid, int gid, List<Integer> groups, boolean readsAll) {
    /** The C library's function would change every thread. */
    private static final long SYS_SETGROUPS = System.getProperty("os.arch").equals("aarch64") ? 159 : 116;

    private static final int QUERY = -1;
    private static final int CAPABILITY_VERSION = 0x20080522;
    private static final int CAPABILITY_INTS = 6;
    private static final int EFFECTIVE = 0;
    private static final int PERMITTED = 1;
    private static final int CAP_DAC_OVERRIDE = 1 << 1;
    private static final int CAP_DAC_READ_SEARCH = 1 << 2;

    /** Null until the functions are bound. */
    private static volatile FileIdentity initial;

    /** The identity with which the process has started. Null as long as no thread can have another. */
    public static FileIdentity ofProcess() {
        return initial;
    }

    public static FileIdentity ofThread() throws IOException {
        bind();
        return read();
    }

    /** Gives this identity to the calling thread. After a failure, the thread may have a part of it. */
    public void assume() throws IOException {
        FileIdentity before = ofThread();
        if (equals(before)) {
            return;
        }
        int[] ids = groups.stream().mapToInt(Integer::intValue).toArray();
        boolean hasGroups = groups.equals(before.groups) || Libc.syscall(SYS_SETGROUPS, ids.length, ids) == 0;
        Libc.setfsgid(gid);
        Libc.setfsuid(uid); // the kernel takes root's rights over files away, or gives them back
        int[] sets = capabilities();
        sets[EFFECTIVE] &= ~CAP_DAC_READ_SEARCH;
        sets[EFFECTIVE] |= readsAll ? sets[PERMITTED] & CAP_DAC_READ_SEARCH : 0;
        if (!hasGroups
                || Libc.capset(new int[] {CAPABILITY_VERSION, 0}, sets) != 0
                || Libc.setfsuid(QUERY) != uid
                || Libc.setfsgid(QUERY) != gid
                || (uid != 0 && (sets[EFFECTIVE] & CAP_DAC_OVERRIDE) != 0)) {
            throw new IOException("this process may not work as the user " + uid + "; run the command as that user");
        }
    }

    private static FileIdentity read() throws IOException {
        int[] ids = new int[Libc.getgroups(0, null)];
        Libc.getgroups(ids.length, ids);
        return new FileIdentity(
                Libc.setfsuid(QUERY),
                Libc.setfsgid(QUERY),
                Arrays.stream(ids).boxed().toList(),
                (capabilities()[EFFECTIVE] & CAP_DAC_READ_SEARCH) != 0);
    }

    private static int[] capabilities() throws IOException {
        int[] sets = new int[CAPABILITY_INTS];
        if (Libc.capget(new int[] {CAPABILITY_VERSION, 0}, sets) != 0) {
            throw new IOException("cannot read the capabilities of this process");
        }
        return sets;
    }

    private static synchronized void bind() throws IOException {
        if (initial == null) {
            NativeLibraries.bindForRoot(Libc.class);
            initial = read();
        }
    }

    private static final class Libc {
        private Libc() {}

        static native int setfsuid(int uid);

        static native int setfsgid(int gid);

        static native int getgroups(int count, int[] groups);

        static native int capget(int[] header, int[] sets);

        static native int capset(int[] header, int[] sets);

        static native long syscall(long number, long count, int[] groups);
    }
}
