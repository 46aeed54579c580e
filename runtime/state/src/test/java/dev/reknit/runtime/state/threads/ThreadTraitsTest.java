package dev.reknit.runtime.state.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ThreadTraitsTest {
    static class Client {
        int requests;
    }

    static class WithVolatile {
        volatile long lastUse;
    }

    static final class Inheriting extends WithVolatile {}

    static final class WithLock {
        final Lock lock = new ReentrantLock();
    }

    static final class WithMonitor extends Client {
        synchronized void count() {
            requests++;
        }
    }

    static final class WithStaticVolatile {
        static volatile long instances;
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                AtomicLong.class,
                StringBuffer.class,
                WithVolatile.class,
                Inheriting.class,
                WithLock.class,
                WithMonitor.class
            })
    void declaredSynchronization_makesAClassConcurrent(Class<?> type) {
        assertThat(ThreadTraits.of(type).isConcurrent()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(classes = {ArrayList.class, int[].class, Client.class, WithStaticVolatile.class})
    void otherClasses_areNotConcurrent(Class<?> type) {
        assertThat(ThreadTraits.of(type).isConcurrent()).isFalse();
    }

    @Test
    void onlyWritableViews_mayWriteToAnotherObject() {
        Map<String, String> map = new HashMap<>();

        assertThat(List.<Object>of(
                        map.keySet(), map.values().iterator(), map, Collections.unmodifiableMap(map), List.of("a")))
                .map(each -> ThreadTraits.has(ThreadTraits.bitsOf(each.getClass()), ThreadTraits.VIEW))
                .containsExactly(true, true, false, false, false);
    }
}
