package com.acme.async;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;

/** Makes a call, subscribes to its result, and records the signals. */
final class Caller extends BaseSubscriber<String> {
    final List<String> values = new CopyOnWriteArrayList<>();
    volatile @Nullable Throwable failure;
    volatile boolean completed;
    private final Kind kind;
    private final long demand;

    Caller(Kind kind, long demand) {
        this.kind = kind;
        this.demand = demand;
    }

    static Caller of(Kind kind, Client client) {
        return of(kind, client, Long.MAX_VALUE);
    }

    static Caller of(Kind kind, Client client, long demand) {
        return kind.call(client).subscribeWith(new Caller(kind, demand));
    }

    void assertAnswered(String answer) {
        assertThat(failure).isNull();
        assertThat(values).isEqualTo(kind.values(answer));
        assertThat(completed).as("completed").isTrue();
    }

    void assertPending() {
        assertThat(failure).isNull();
        assertThat(values).isEmpty();
        assertThat(completed).as("completed").isFalse();
    }

    @Override
    protected void hookOnSubscribe(Subscription subscription) {
        request(demand);
    }

    @Override
    protected void hookOnNext(String value) {
        values.add(value);
    }

    @Override
    protected void hookOnComplete() {
        completed = true;
    }

    @Override
    protected void hookOnError(Throwable thrown) {
        failure = thrown;
    }
}
