package dev.reknit.spring;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.reknit.spring.ServerGuard.Payload;
import feign.Capability;
import feign.Client;
import feign.Request;
import feign.Request.Options;
import feign.Response;
import java.io.IOException;

/** Guards a client of OpenFeign. Its clients ignore interrupts, so their own timeouts end a hang. */
record GuardedFeignClient(Client client) implements Client {
    private static final Options DEFAULTS = new Options();

    static Capability capability() {
        return new Guarding();
    }

    /**
     * Feign calls a capability by reflection, so its class must be public.
     *
     * @hidden Internal; not part of the API.
     */
    public static final class Guarding implements Capability {
        @Override
        public Client enrich(Client client) {
            return new GuardedFeignClient(client);
        }
    }

    @Override
    public Response execute(Request request, Options options) throws IOException {
        int read = options.readTimeoutMillis() == DEFAULTS.readTimeoutMillis() ? 0 : options.readTimeoutMillis();
        Payload payload = request.length() > ServerGuard.MAX_SMALL_BYTES ? Payload.LARGE : Payload.SMALL;
        HttpCall call =
                HttpServers.call(request.httpMethod().name(), request.url(), null, payload, MILLISECONDS.toNanos(read));
        if (call == null) {
            return client.execute(request, options);
        }
        int limit =
                ClientInternals.millis(call.guard.isUpload() ? call.guard.streamNanos() : call.guard.timeoutNanos());
        Options limited = limit == 0
                ? options
                : new Options(
                        within(options.connectTimeoutMillis(), limit),
                        MILLISECONDS,
                        within(read, limit),
                        MILLISECONDS,
                        options.isFollowRedirects());
        return call.make(
                attempt -> client.execute(request, limited), cause -> new IOException(cause.getMessage(), cause));
    }

    private static int within(int millis, int limit) {
        return millis == 0 ? limit : Math.min(millis, limit);
    }
}
