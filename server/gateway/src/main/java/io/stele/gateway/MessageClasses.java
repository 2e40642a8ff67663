package io.stele.gateway;

import io.stele.gateway.etcdserverpb.AuthGrpc;
import io.stele.gateway.etcdserverpb.ClusterGrpc;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.WatchGrpc;

/** Loads the classes of etcd's messages, which the gateway needs and which do not depend on the node. */
final class MessageClasses {
    private MessageClasses() {}

    /** One thread at a time: two that initialize generated classes in different orders could deadlock. */
    static synchronized void load() {
        KVGrpc.getServiceDescriptor();
        WatchGrpc.getServiceDescriptor();
        LeaseGrpc.getServiceDescriptor();
        ClusterGrpc.getServiceDescriptor();
        MaintenanceGrpc.getServiceDescriptor();
        AuthGrpc.getServiceDescriptor();
    }
}
