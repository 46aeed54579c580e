package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.internal.Parallel;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Maintains one cargo at its site: detects lost and damaged objects, and deletes old generations once the current
 * generation has been read back. Not thread-safe.
 *
 * <p>A <i>cargo</i> is a store or a backup repository, and a <i>generation</i> is an index with its tails; see {@link
 * Download}. A <i>term</i> is one period in which a primary ships, and is numbered by its <i>token</i>. A
 * <i>history</i> is a branch of the journal, which each restore or takeover begins. To <i>scrub</i> is to read back a
 * sample of the objects, once an hour.
 *
 * <p>Of the generations that were superseded within the grace period, and that no erasure has followed, these are kept:
 *
 * <ul>
 *   <li>the previous generation, and the last generation of the previous term;
 *   <li>for each quarter of the period, the first generation that ended a term, and the first that did not;
 *   <li>the last generation of each history.
 * </ul>
 */
final class Sweeper {
    private static final int QUARTERS = 4;
    private static final long SCRUB_MILLIS = TimeUnit.HOURS.toMillis(1);
    private static final long SCRUB_BYTES = 16 << 20;

    /** The number of objects that are read back at a time. A process with a larger heap may have written them. */
    private static final int READERS =
            (int) Math.max(1, Math.min(Parallel.TRANSFERS, Runtime.getRuntime().maxMemory() >> 26));

    private static final int SCRUB_OBJECTS = 30;

    private final Site site;
    private final long graceMillis;
    private final ShippingListener listener;
    private final Map<ObjectName, Summary> summaries = new HashMap<>();

    /** The time at which each object was last read back. An object that was found damaged has no entry. */
    private final Map<String, Long> intactAt = new ConcurrentHashMap<>();

    private long nextScrub = Long.MIN_VALUE;

    /** What retention needs to know of an index. {@code millis} is when it was written. */
    private record Summary(ObjectName name, long millis, boolean followsErasure, long history, Set<String> objects) {
        static Summary of(Manifest index) {
            return new Summary(
                    index.name(),
                    index.writtenMillis(),
                    index.followsErasure(),
                    index.history().id(),
                    Set.copyOf(index.objects().keySet()));
        }
    }

    Sweeper(Site site, Duration grace, ShippingListener listener) {
        this.site = site;
        this.graceMillis = grace.toMillis();
        this.listener = listener;
    }

    /**
     * Verifies the objects of a generation, and deletes obsolete objects. This is safe even if newer generations have
     * been shipped since, because no later index uses an object that this generation has made obsolete.
     *
     * @param current a generation that was {@linkplain ShippingGrant#confirm confirmed}
     * @return the generation's objects that are missing or damaged; nothing was deleted if there are any
     */
    Set<String> sweep(Upload.Generation current, long now) throws IOException {
        Map<String, List<Extent>> needed = Map.copyOf(current.objects());
        ObjectName index = current.index().name();
        List<ObjectName> all = ObjectName.list(site, index.cargo());
        intactAt.keySet().retainAll(needed.keySet());
        Set<String> lost = new TreeSet<>(needed.keySet());
        all.forEach(each -> lost.remove(each.toString()));
        List<ObjectName> obsolete = obsolete(all, current.index(), now);
        Set<String> toVerify = scrubSample(needed, now);
        // Before anything is deleted, read back what this term has written up to the current index.
        if (!obsolete.isEmpty()) {
            all.stream()
                    .filter(each -> each.token() == index.token() && each.number() <= index.number())
                    .map(ObjectName::toString)
                    .filter(each -> needed.containsKey(each) && !intactAt.containsKey(each))
                    .forEach(toVerify::add);
        }
        // The results are taken from intactAt.
        Parallel.map(List.copyOf(toVerify), READERS, each -> readBack(each, needed.getOrDefault(each, List.of()), now));
        toVerify.stream().filter(each -> !intactAt.containsKey(each)).forEach(lost::add);
        if (lost.isEmpty()) {
            delete(obsolete);
        } else if (!all.isEmpty()) { // An empty site is not reported here, but by the next shipment.
            listener.siteDamage(lost.iterator().next() + " is damaged or missing");
        }
        return lost;
    }

    /**
     * Returns a sample of the least recently verified objects for the hourly scrub; empty if none is due.
     */
    private Set<String> scrubSample(Map<String, List<Extent>> needed, long now) {
        Set<String> sample = new HashSet<>();
        if (now >= nextScrub) {
            nextScrub = now + SCRUB_MILLIS;
            List<String> candidates = new ArrayList<>(needed.keySet());
            Collections.shuffle(candidates, new Random(now));
            candidates.sort(Comparator.comparing(each -> intactAt.getOrDefault(each, Long.MIN_VALUE)));
            long bytes = 0;
            for (int i = 0; i < Math.min(candidates.size(), SCRUB_OBJECTS) && bytes < SCRUB_BYTES; i++) {
                sample.add(candidates.get(i));
                bytes += Objects.requireNonNull(needed.get(candidates.get(i)))
                        .get(0)
                        .objectBytes();
            }
        }
        return sample;
    }

    /** Reads an object from the site, and notes in {@link #intactAt} whether it is intact. */
    private boolean readBack(String object, List<Extent> extents, long now) throws IOException {
        intactAt.remove(object);
        byte[] bytes = site.read(object);
        listener.progress();
        boolean isIntact = bytes != null && extents.stream().allMatch(each -> each.in(bytes) != null);
        if (isIntact) {
            intactAt.put(object, now);
        }
        return isIntact;
    }

    /**
     * Returns the objects that no retained generation needs. A generation needs the objects that its index names, and
     * all objects that follow that index up to the next index.
     */
    private List<ObjectName> obsolete(List<ObjectName> all, Manifest current, long now) throws IOException {
        List<ObjectName> earlier = all.stream()
                .filter(each -> ObjectName.ORDER.compare(each, current.name()) < 0)
                .toList();
        NavigableSet<ObjectName> indexes = new TreeSet<>(ObjectName.ORDER);
        earlier.stream().filter(ObjectName::isIndex).forEach(indexes::add);
        summaries.keySet().retainAll(indexes);
        List<Summary> generations = new ArrayList<>();
        for (ObjectName each : indexes) {
            Summary summary = summary(each);
            if (summary != null) {
                generations.add(summary);
            }
        }
        generations.add(Summary.of(current));
        Set<String> retainedNames = new HashSet<>();
        for (Summary each : retained(generations, now)) {
            retainedNames.add(each.name.toString());
            retainedNames.addAll(each.objects);
        }
        return earlier.stream()
                .filter(each -> !retainedNames.contains(each.toString())
                        && !isInGeneration(each, indexes.floor(each), retainedNames))
                .toList();
    }

    private static boolean isInGeneration(ObjectName object, @Nullable ObjectName index, Set<String> retainedNames) {
        return index != null && index.token() == object.token() && retainedNames.contains(index.toString());
    }

    /** Selects the generations to keep; see the class comment. None from before an erasure is kept. */
    private List<Summary> retained(List<Summary> oldestFirst, long now) {
        Summary current = oldestFirst.getLast();
        List<Summary> kept = new ArrayList<>();
        Set<List<Object>> seenQuarters = new HashSet<>();
        for (int i = 0; i < oldestFirst.size() - 1 && graceMillis > 0; i++) {
            Summary each = oldestFirst.get(i);
            Summary next = oldestFirst.get(i + 1);
            if (next.followsErasure) {
                kept.clear();
                seenQuarters.clear();
            } else if (now - next.millis < graceMillis) {
                boolean endsTerm = each.name.token() != next.name.token();
                long quarter = each.millis * QUARTERS / graceMillis;
                boolean isFirstInQuarter = seenQuarters.add(List.of(quarter, endsTerm));
                boolean isPrevious = next.name.equals(current.name);
                boolean endsPreviousTerm = endsTerm && next.name.token() == current.name.token();
                boolean endsHistory = each.history != next.history;
                if (isFirstInQuarter || isPrevious || endsPreviousTerm || endsHistory) {
                    kept.add(each);
                }
            }
        }
        kept.add(current);
        return kept;
    }

    /** Returns the summary of an index, which is downloaded once; null if the index is damaged. */
    private @Nullable Summary summary(ObjectName index) throws IOException {
        if (!summaries.containsKey(index)) {
            try {
                summaries.put(index, Summary.of(new Download(site, index.cargo()).index(index)));
            } catch (Download.DamageException useless) {
                return null;
            }
        }
        return summaries.get(index);
    }

    /**
     * Deletes objects. Indexes are deleted first, so that no index is ever listed without its data. Older objects are
     * deleted before newer ones, so that the record of an erasure outlives the erased data.
     */
    private void delete(List<ObjectName> obsolete) throws IOException {
        delete(obsolete.stream().filter(ObjectName::isIndex).toList(), /* threads= */ 1);
        delete(obsolete.stream().filter(each -> !each.isIndex()).toList(), Parallel.TRANSFERS);
    }

    private void delete(List<ObjectName> objects, int threads) throws IOException {
        Parallel.map(objects, threads, each -> {
            site.delete(each.toString());
            listener.progress();
            return true;
        });
    }
}
