package io.stele.transport.metrics;

import java.util.List;

/** Values of the {@code grpc_code} label, as etcd spells them. */
public final class GrpcCodes {
    private static final List<String> LABELS = List.of(
            "OK",
            "Canceled",
            "Unknown",
            "InvalidArgument",
            "DeadlineExceeded",
            "NotFound",
            "AlreadyExists",
            "PermissionDenied",
            "ResourceExhausted",
            "FailedPrecondition",
            "Aborted",
            "OutOfRange",
            "Unimplemented",
            "Internal",
            "Unavailable",
            "DataLoss",
            "Unauthenticated");

    /** Status codes run from 0 to one less than this. */
    public static final int COUNT = LABELS.size();

    private GrpcCodes() {}

    public static String label(int code) {
        return LABELS.get(code);
    }
}
