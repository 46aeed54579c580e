package dev.reknit.runtime.redundancy;

import dev.reknit.Strategy;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Selects the instance for one call, by strategy, weights and key.
 *
 * <p>Weighted round robin follows the golden ratio: the fractional parts of its multiples are spread evenly, so each
 * instance gets about its share of any run of calls [1]. A key goes to the instance with the highest score, a hash of
 * key and instance that is scaled by the weight: rendezvous hashing [2]. So when an instance leaves, only its own keys
 * move.
 *
 * <ol>
 *   <li>Knuth, <cite>The Art of Computer Programming</cite>, volume 3, section 6.4, theorem S.
 *   <li>Thaler and Ravishankar, <cite>Using name-based mappings to increase hit rates</cite>, IEEE/ACM Transactions on
 *       Networking 6(1), 1998.
 * </ol>
 *
 * @param turn a counter that increases by one per call
 * @param key the routing key; null for none
 * @param weights the weights of the roster's instances, 0 or more; null if all are equal
 * @param random the source of random choices
 */
record Selector(
        Strategy strategy,
        Roster roster,
        int turn,
        @Nullable Object key,
        double @Nullable [] weights,
        RandomGenerator random,
        long now) {
    private static final double GOLDEN = 0.6180339887498949;

    /** Returns one of the candidate indices, of which there is at least one. */
    int pick(int[] candidates) {
        if (candidates.length == 1) {
            return candidates[0];
        }
        if (weights != null && isWeightless(candidates)) {
            return new Selector(strategy, roster, turn, key, null, random, now).pick(candidates);
        }
        if (key != null) {
            return byRendezvousHash(candidates, key);
        }
        return switch (strategy) {
            case FAILOVER, VOTE -> first(candidates);
            case ROUND_ROBIN ->
                weights == null
                        ? candidates[Math.floorMod(turn, candidates.length)]
                        : atWeightFraction(candidates, goldenFraction());
            case LEAST_LOADED -> lessLoaded(candidates);
            case FASTEST -> fastest(candidates);
        };
    }

    /** Returns whether all candidates have a weight of 0. Such backup instances then share the calls equally. */
    private boolean isWeightless(int[] candidates) {
        for (int each : candidates) {
            if (weight(each) > 0) {
                return false;
            }
        }
        return true;
    }

    private double weight(int index) {
        return weights == null ? 1 : weights[index];
    }

    /**
     * Returns the first candidate with a positive weight. A candidate whose weight is below 1 is selected only with a
     * probability equal to its weight.
     */
    private int first(int[] candidates) {
        for (int each : candidates) {
            double weight = weight(each);
            if (weight >= 1 || (weight > 0 && random.nextDouble() < weight)) {
                return each;
            }
        }
        return atWeightFraction(candidates, 0);
    }

    private double goldenFraction() {
        double position = Integer.toUnsignedLong(turn) * GOLDEN;
        return position - Math.floor(position);
    }

    /** Returns the candidate at a fraction of the cumulative weight. */
    private int atWeightFraction(int[] candidates, double fraction) {
        double total = 0;
        for (int each : candidates) {
            total += weight(each);
        }
        double left = total * fraction;
        int last = candidates[0];
        for (int each : candidates) {
            if (weight(each) > 0) {
                last = each;
                left -= weight(each);
                if (left < 0) {
                    return each;
                }
            }
        }
        return last;
    }

    /** Draws two candidates by weight, and returns the one with fewer running calls for its weight. */
    private int lessLoaded(int[] candidates) {
        int one = atWeightFraction(candidates, random.nextDouble());
        int other = another(candidates, one);
        return load(other) < load(one) ? other : one;
    }

    /** Draws a second, different candidate by weight. */
    private int another(int[] candidates, int one) {
        int[] others = new int[candidates.length - 1];
        int count = 0;
        for (int each : candidates) {
            if (each != one) {
                others[count++] = each;
            }
        }
        return atWeightFraction(others, random.nextDouble());
    }

    private double load(int index) {
        double weight = weight(index);
        return weight == 0
                ? Double.POSITIVE_INFINITY
                : roster.record(index).running.get() / weight;
    }

    private int fastest(int[] candidates) {
        int best = candidates[0];
        for (int each : candidates) {
            if (cost(each) < cost(best)) {
                best = each;
            }
        }
        return best;
    }

    private double cost(int index) {
        double weight = weight(index);
        return weight == 0 ? Double.POSITIVE_INFINITY : roster.record(index).latencyNanos(now) / weight;
    }

    private int byRendezvousHash(int[] candidates, Object wanted) {
        int best = candidates[0];
        int hash = hash(wanted);
        double highest = Double.NEGATIVE_INFINITY;
        for (int each : candidates) {
            double score = score(each, fraction(hash, roster.record(each).id().seed()));
            if (score > highest) {
                highest = score;
                best = each;
            }
        }
        return best;
    }

    /** Scales the hash of a key and an instance by the instance's weight. */
    private double score(int index, double hashFraction) {
        if (weights == null) {
            return hashFraction;
        }
        return weight(index) == 0 ? Double.NEGATIVE_INFINITY : -weight(index) / Math.log(hashFraction);
    }

    /**
     * Returns a stable hash of a key. Arrays and enum constants are special cases, because their own hash codes differ
     * between objects or processes.
     */
    private static int hash(Object key) {
        if (key instanceof Enum<?> constant) {
            return constant.name().hashCode();
        }
        return key.getClass().isArray() ? Arrays.deepHashCode(new Object[] {key}) : key.hashCode();
    }

    /**
     * Hashes a key and an instance to a uniformly distributed number between 0 and 1, using the finalizer of
     * SplitMix64.
     */
    private static double fraction(int key, int instance) {
        long mixed = ((long) key << 32 | (instance & 0xffffffffL)) + 0x9e3779b97f4a7c15L;
        mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        mixed ^= mixed >>> 31;
        return ((mixed >>> 11) + 0.5) * 0x1p-53;
    }
}
