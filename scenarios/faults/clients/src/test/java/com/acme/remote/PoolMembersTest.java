package com.acme.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.AllInstancesFailedException;
import dev.reknit.Idempotent;
import dev.reknit.Key;
import dev.reknit.Probe;
import dev.reknit.Redundant;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.redundancy.Members;
import dev.reknit.runtime.redundancy.Pool;
import dev.reknit.runtime.reliability.Lifetimes;
import dev.reknit.runtime.view.PoolView;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/**
 * A pool follows a changing list of members: it creates and probes new ones, keeps keys on their members, and closes a
 * member that has left once its calls have ended.
 */
@ReknitTest
class PoolMembersTest {
    private static final Duration EVERY = Duration.ofSeconds(10);

    private final List<String> names = new CopyOnWriteArrayList<>(List.of("p0", "p1", "p2", "p3"));
    private final Set<String> open = ConcurrentHashMap.newKeySet();
    private final Set<String> down = ConcurrentHashMap.newKeySet();
    private final Set<String> unready = ConcurrentHashMap.newKeySet();
    private final Members<Api> members = Members.of("registry", () -> names, Client::new, EVERY);
    private final Service service = new Service(members);

    interface Api {
        String get();

        default String byKey(@Key int key) {
            return get();
        }

        default String during(Runnable work) {
            work.run();
            return get();
        }

        default Flux<String> stream(Flux<String> elements) {
            return elements;
        }
    }

    final class Client implements Api, AutoCloseable {
        final String name;

        Client(String name) {
            this.name = name;
            if (down.contains(name)) {
                throw new IllegalStateException("down");
            }
            open.add(name);
        }

        boolean isReady() {
            return !unready.contains(name);
        }

        @Override
        public String get() {
            assertThat(open).contains(name);
            if (down.contains(name)) {
                throw new IllegalStateException("down");
            }
            return name;
        }

        @Override
        public void close() {
            open.remove(name);
        }
    }

    record Provider(String region, String apiKey) implements Api {
        @Override
        public String get() {
            throw new IllegalStateException("down");
        }
    }

    static class Service {
        final Iterable<Api> all;

        @Redundant(from = "all")
        @Idempotent
        Api api;

        @Redundant(from = "all", id = "region")
        @Idempotent
        Api named;

        Service(Iterable<Api> all) {
            this.all = all;
        }

        String region(Provider provider) {
            return provider.region;
        }
    }

    /** Create it inside a test: in a field initializer, its probes would start in real time and read the members. */
    static class ProbedService {
        final Iterable<Api> all;

        @Redundant(from = "all", probe = "isReady")
        @Idempotent
        Api probed;

        ProbedService(Iterable<Api> all) {
            this.all = all;
        }

        @Probe(interval = 1000, timeout = 60_000)
        boolean isReady(Client client) {
            return client.isReady();
        }
    }

    /** Returns the name of the member that serves each of 1,000 keys. */
    private static List<String> placement(Service of) {
        return IntStream.range(0, 1000).mapToObj(of.api::byKey).toList();
    }

    @Test
    void rollingUpdate_keepsKeysSpread_andClosesOldMembers(VirtualTime time) {
        List<String> before = placement(service);
        for (int i = 4; i < 12; i++) {
            String left = names.remove(0);
            names.add("p" + i);
            time.advance(EVERY);
            List<String> after = placement(service);
            for (int key = 0; key < 1000; key++) {
                assertThat(before.get(key).equals(left)
                                || after.get(key).equals(before.get(key))
                                || after.get(key).equals("p" + i))
                        .isTrue();
            }
            before = after;
        }
        for (String each : names) {
            assertThat(Collections.frequency(before, each)).isBetween(200, 300);
        }
        assertThat(open).hasSameElementsAs(names);
        assertThat(placement(new Service(Members.of("other", () -> names, Client::new, EVERY))))
                .isEqualTo(before);
    }

    @Test
    void anonymousMembersOfAList_keepDistinctIds() {
        List<Api> list = new ArrayList<>(members.current());
        Service listed = new Service(list);
        for (int i = 0; i < 4; i++) {
            list.remove(0);
            list.add(new Client("new" + i));
            assertThat(Set.copyOf(placement(listed))).hasSize(4);
        }
        assertThat(Pool.of(listed.api).members())
                .extracting(PoolView.Member::name)
                .doesNotHaveDuplicates();
    }

    @Test
    void secrets_appearNowhere(RecordedEvents events) {
        List<Api> providers = List.of(new Provider("eu", "s3cret"), new Provider("us", "s3cret"));
        List<Object> urls = List.of(
                "https://ann:s3cret@eu.example", URI.create("https://us.example/?apiKey=s3cret"), providers.get(0));
        for (Service each : List.of(
                new Service(providers),
                new Service(Members.<Object, Api>of("list", () -> urls, url -> new Provider("", ""), EVERY)))) {
            assertThat(catchThrowable(each.api::get) + " " + events.all() + Reknit.view()
                            + Lifetimes.of(Environment.current()))
                    .contains("Provider#")
                    .doesNotContain("s3cret");
        }
        assertThatThrownBy(new Service(providers).named::get).hasMessageContainingAll("eu: ", "us: ");
    }

    @Test
    void memberThatLeft_isClosedAfterItsCallsAndStreams(VirtualTime time) {
        Sinks.Empty<String> end = Sinks.empty();
        service.api.stream(Flux.just("first").concatWith(end.asMono())).subscribe();
        names.remove("p0");
        time.advance(EVERY);
        assertThat(service.api.during(() -> {
                    names.remove("p1");
                    time.advance(EVERY);
                    assertThat(service.api.get()).isEqualTo("p2");
                }))
                .isEqualTo("p1");
        time.advance(Duration.ZERO);
        assertThat(open).containsOnly("p0", "p2", "p3");
        end.tryEmitEmpty();
        time.advance(Duration.ZERO);
        members.close();
        assertThat(open).isEmpty();
        assertThatThrownBy(service.api::get).hasMessageContaining("closed");
    }

    @Test
    void memberUsedOutsideAPool_getsAGracePeriod(VirtualTime time) {
        members.current();
        names.remove("p0");
        time.advance(EVERY);
        assertThat(members.current()).hasSize(3);
        assertThat(open).contains("p0");
        time.advance(Duration.ofSeconds(30));
        assertThat(open).doesNotContain("p0");
    }

    @Test
    void sharedMembers_stayOpen() {
        members.keepOpen();
        service.api.get();
        members.close();
        assertThat(open).hasSize(4);
    }

    @Test
    void memberThatCannotBeCreated_joinsLater(VirtualTime time, RecordedEvents events) {
        down.add("p0");
        for (int i = 0; i < 100; i++) {
            assertThat(service.api.get()).isEqualTo("p1");
        }
        assertThat(events.withCode(RuntimeCode.MEMBER_CREATION_FAILED)).hasSize(1);
        down.clear();
        time.advance(EVERY);
        assertThat(service.api.get()).isEqualTo("p0");
    }

    @Test
    void allMembersReplaced_failuresRefreshTheList(VirtualTime time) {
        service.api.get();
        down.addAll(names);
        names.replaceAll(each -> "new-" + each);
        time.advance(Duration.ofSeconds(1));
        assertThat(service.api.get()).isEqualTo("new-p0");
    }

    private static void probe(VirtualTime time, int rounds) {
        Eventually.idle();
        for (int i = 0; i < rounds; i++) {
            time.advance(Duration.ofSeconds(1));
            Eventually.idle();
        }
    }

    @Test
    void member_getsNoCallsBeforeItsFirstGoodProbe(VirtualTime time) {
        ProbedService service = new ProbedService(members);
        unready.addAll(List.of("p0", "new"));
        assertThat(service.probed.get()).isEqualTo("p1");
        names.add(0, "new");
        probe(time, 10);
        assertThat(service.probed.get()).isEqualTo("p1");
        assertThat(Pool.of(service.probed).members().get(0).state()).isEqualTo(PoolView.State.STARTING);
        unready.remove("new");
        probe(time, 1);
        assertThat(service.probed.get()).isEqualTo("new");
        Pool.of(service.probed).stopProbes();
    }

    @Test
    void figures_followProbes(VirtualTime time) {
        ProbedService service = new ProbedService(members);
        service.probed.get();
        probe(time, 0);
        down.addAll(names);
        assertThatThrownBy(service.probed::get).isInstanceOf(AllInstancesFailedException.class);
        probe(time, 8);
        assertThat(Lifetimes.of(Environment.current()))
                .hasSize(5)
                .extracting(Lifetimes::downNanos)
                .containsOnly(1_000_000_000L);
        unready.addAll(names);
        probe(time, 3);
        assertThat(Lifetimes.of(Environment.current()))
                .extracting(Lifetimes::failures)
                .containsOnly(2L);
        Pool.of(service.probed).stopProbes();
    }
}
