package dev.reknit.benchmarks;

import dev.failsafe.Failsafe;
import dev.failsafe.FailsafeExecutor;
import dev.failsafe.RetryPolicy;
import dev.reknit.benchmarks.PoolBenchmark.Store;
import io.grpc.Attributes;
import io.grpc.ConnectivityState;
import io.grpc.ConnectivityStateInfo;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.SynchronizationContext;
import java.net.InetSocketAddress;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.loadbalancer.core.RoundRobinLoadBalancer;
import org.springframework.cloud.loadbalancer.support.ServiceInstanceListSuppliers;

/**
 * The equivalents of a pool in other libraries. For load balancers only the selection is measured: the chosen instance
 * is called directly, without a network.
 */
final class PoolPeers {
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);

    /** A hand-written failover, which shows the cost of the exception itself. */
    static Store byHand(List<Store> stores) {
        return key -> {
            try {
                return stores.get(0).get(key);
            } catch (IllegalStateException down) {
                return stores.get(1).get(key);
            }
        };
    }

    static Store failsafe(List<Store> stores) {
        FailsafeExecutor<Long> retried = Failsafe.with(RetryPolicy.<Long>ofDefaults());
        return key ->
                retried.get(attempt -> stores.get(attempt.getAttemptCount()).get(key));
    }

    /**
     * Returns a store that starts a second call after 100 ms. The first answer wins, and the other call is cancelled.
     */
    Store hedged(List<Store> stores) {
        timer.setRemoveOnCancelPolicy(true);
        FailsafeExecutor<Long> detached = Failsafe.<Long>none().with(threads);
        return key -> {
            CompletableFuture<Long> answer = new CompletableFuture<>();
            Consumer<Store> ask = store -> {
                CompletableFuture<Long> attempt = detached.getAsync(() -> store.get(key));
                attempt.thenAccept(answer::complete);
                answer.thenRun(() -> attempt.cancel(true));
            };
            Future<?> second = timer.schedule(() -> ask.accept(stores.get(1)), 100, TimeUnit.MILLISECONDS);
            ask.accept(stores.get(0));
            long result = answer.join();
            second.cancel(false);
            return result;
        };
    }

    void close() {
        threads.shutdownNow();
        timer.shutdownNow();
    }

    /** Selects an instance as Spring Cloud's blocking client does. The port is the index of the instance. */
    static Store springCloud(List<Store> stores) {
        ServiceInstance[] instances = IntStream.range(0, stores.size())
                .mapToObj(each -> new DefaultServiceInstance("store" + each, "stores", "localhost", each, false))
                .toArray(ServiceInstance[]::new);
        RoundRobinLoadBalancer balancer =
                new RoundRobinLoadBalancer(ServiceInstanceListSuppliers.toProvider("stores", instances), "stores");
        return key -> stores.get(Objects.requireNonNull(
                                Objects.requireNonNull(balancer.choose().block())
                                        .getServer())
                        .getPort())
                .get(key);
    }

    /** Uses the picker of gRPC's round_robin policy, over connections that are ready. */
    static Store grpc(List<Store> stores) {
        GrpcChannel channel = new GrpcChannel(stores);
        List<EquivalentAddressGroup> addresses = IntStream.range(0, stores.size())
                .mapToObj(each -> new EquivalentAddressGroup(InetSocketAddress.createUnresolved("localhost", each)))
                .toList();
        LoadBalancer balancer = Objects.requireNonNull(
                        LoadBalancerRegistry.getDefaultRegistry().getProvider("round_robin"))
                .newLoadBalancer(channel);
        channel.context.execute(() -> {
            var unused = balancer.acceptResolvedAddresses(LoadBalancer.ResolvedAddresses.newBuilder()
                    .setAddresses(addresses)
                    .build());
        });
        LoadBalancer.SubchannelPicker picker = Objects.requireNonNull(channel.picker);
        return key -> ((GrpcConnection)
                        Objects.requireNonNull(picker.pickSubchannel(null).getSubchannel()))
                .store.get(key);
    }

    private static final class GrpcChannel extends LoadBalancer.Helper {
        private final SynchronizationContext context = new SynchronizationContext((thread, failure) -> {
            throw new AssertionError(failure);
        });
        private final Iterator<Store> stores;
        private LoadBalancer.@Nullable SubchannelPicker picker;

        GrpcChannel(List<Store> stores) {
            this.stores = stores.iterator();
        }

        @Override
        public LoadBalancer.Subchannel createSubchannel(LoadBalancer.CreateSubchannelArgs asked) {
            return new GrpcConnection(stores.next(), asked, context);
        }

        @Override
        public void updateBalancingState(ConnectivityState state, LoadBalancer.SubchannelPicker next) {
            picker = next;
        }

        @Override
        public SynchronizationContext getSynchronizationContext() {
            return context;
        }

        @Override
        public ManagedChannel createOobChannel(EquivalentAddressGroup addresses, String authority) {
            throw new UnsupportedOperationException();
        }

        @Override
        public String getAuthority() {
            return "stores";
        }
    }

    private static final class GrpcConnection extends LoadBalancer.Subchannel {
        private final Store store;
        private final LoadBalancer.CreateSubchannelArgs asked;
        private final SynchronizationContext context;

        GrpcConnection(Store store, LoadBalancer.CreateSubchannelArgs asked, SynchronizationContext context) {
            this.store = store;
            this.asked = asked;
            this.context = context;
        }

        @Override
        public void start(LoadBalancer.SubchannelStateListener listener) {
            context.execute(
                    () -> listener.onSubchannelState(ConnectivityStateInfo.forNonError(ConnectivityState.READY)));
        }

        @Override
        public List<EquivalentAddressGroup> getAllAddresses() {
            return asked.getAddresses();
        }

        @Override
        public Attributes getAttributes() {
            return asked.getAttributes();
        }

        @Override
        public void requestConnection() {}

        @Override
        public void shutdown() {}
    }
}
