package dev.reknit.runtime.encoding.types;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ObjectQueueTest {
    private static final int SEVERAL_PAGES = 20_000;

    private final ObjectQueue queue = new ObjectQueue();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void objectsAndTheirNumbers_areReturnedInOrder(boolean keeps) {
        if (keeps) {
            queue.keep();
        }
        Random random = new Random(1);
        List<Long> added = new ArrayList<>();
        List<Object> objects = new ArrayList<>();
        List<Long> numbers = new ArrayList<>();
        long number = 0;
        for (int round = 0; round < 40; round++) {
            for (int left = random.nextInt(round % 8 == 0 ? SEVERAL_PAGES : 5); left > 0; left--) {
                number = random.nextInt(4) == 0 ? 1 + random.nextInt(10) : number + 1;
                added.add(number);
                queue.add(number, number);
            }
            for (int left = random.nextInt(SEVERAL_PAGES / 4); left > 0 && !queue.isEmpty(); left--) {
                numbers.add(queue.number());
                objects.add(queue.take());
            }
        }
        while (!queue.isEmpty()) {
            numbers.add(queue.number());
            objects.add(queue.take());
        }
        assertThat(numbers).hasSizeGreaterThan(SEVERAL_PAGES).isEqualTo(added);
        assertThat(objects).isEqualTo(added);
        assertThat(queue.all()).isEqualTo(keeps ? added : List.of());
    }

    @Test
    void clear_resetsTheQueue() {
        queue.add("a", 1);
        queue.add("b", 7);
        queue.clear();
        assertThat(queue.isEmpty()).isTrue();
        queue.add("c", 8);
        assertThat(queue.number()).isEqualTo(8);
        assertThat(queue.take()).isEqualTo("c");
    }
}
