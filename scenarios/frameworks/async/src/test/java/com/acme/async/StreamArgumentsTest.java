package com.acme.async;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Nothing shows whether a stream is hot, so an attempt that has received one is the last. */
class StreamArgumentsTest {
    private final Worker worker = new Worker();
    private final List<Integer> stored = new ArrayList<>();
    private boolean hasFailed;

    private void failOnceAtTheThird(int row) {
        if (row == 3 && !hasFailed) {
            hasFailed = true;
            stored.clear();
            throw new IllegalStateException("connection reset");
        }
        stored.add(row);
    }

    @Test
    void hotStream_isNotUsedTwice() {
        Iterator<Integer> arriving = List.of(1, 2, 3, 4, 5).iterator();
        Flux<Integer> rows = Flux.generate(sink -> {
            if (arriving.hasNext()) {
                sink.next(arriving.next());
            } else {
                sink.complete();
            }
        });

        assertThatThrownBy(worker.store(rows, this::failOnceAtTheThird)::block).hasMessage("connection reset");
        assertThat(stored).isEmpty();
    }

    @Test
    void supplierOfAStreamAndASingleValue_areRetried() {
        worker.store(() -> Flux.range(1, 4), Mono.just(5), this::failOnceAtTheThird)
                .block();

        assertThat(stored).containsExactly(1, 2, 3, 4, 5);
    }
}
