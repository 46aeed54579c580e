package dev.reknit.runtime.durable.commit;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.util.Arrays;
import java.util.List;

/** A durable object with large arrays and a long string. */
@Checkpointed(name = "sheet", keep = 3)
final class Worksheet {
    static final int SIZE = 20_000;

    private final long[] numbers = new long[SIZE];
    private final byte[] bytes = new byte[5 * SIZE];
    private final String[] names = new String[5 * SIZE];
    private String text = "x".repeat(5 * SIZE);
    private int count;
    private double share;

    @Journaled
    void set(int index, int value) {
        numbers[index] = value;
        System.arraycopy(new byte[] {1, 2, 3, 4, 5, (byte) value}, 0, bytes, index, 6);
        names[index] = "n" + value;
        count++;
        share = value / 3.0;
    }

    @Journaled
    void edit(String replacement) {
        text = replacement;
        Arrays.fill(numbers, 0, 8, 0);
    }

    void unjournaled(int index, Runnable then) {
        numbers[index]++;
        count--;
        then.run();
    }

    @Override
    public String toString() {
        return List.of(
                        Arrays.hashCode(numbers),
                        Arrays.hashCode(bytes),
                        Arrays.hashCode(names),
                        text.hashCode(),
                        count,
                        share)
                .toString();
    }
}
