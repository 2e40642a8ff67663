package io.stele.client.internal.request;

import io.stele.client.internal.settings.ClientSettings;
import java.util.ArrayDeque;

/** A client's unused requests. It holds no more than were in use at once. */
public final class RequestPool {

    private final ClientCore client;
    private final int requestsMax;
    private final ArrayDeque<Request> requests = new ArrayDeque<>();

    RequestPool(ClientCore client, ClientSettings settings) {
        this.client = client;
        requestsMax = settings.inFlightMax * settings.connectionCount + 1;
    }

    public Request take() {
        Request free;
        synchronized (requests) {
            free = requests.poll();
        }
        return free == null ? new Request(client) : free;
    }

    void give(Request request) {
        synchronized (requests) {
            if (requests.size() < requestsMax) {
                requests.push(request);
            }
        }
    }
}
