package dev.reknit.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.cli.Reknit;
import dev.reknit.runtime.Services;
import dev.reknit.runtime.lock.LeaseStoreProvider;
import dev.reknit.runtime.store.Stores;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Command;

/** Checks the reference pages against the code. Events and meters have their own tests. */
class ReferenceTest {
    private final Page properties = Page.of("reference/properties.md");

    @Test
    void storeProperties_areThoseOfAllProviders() {
        assertThat(properties.section("Stores").names()).hasSameElementsAs(Stores.words(null));
    }

    @Test
    void backupAndShippingProperties_areThoseThatAreRead() throws Exception {
        assertThat(properties.section("Backups").names())
                .hasSameElementsAs(strings("runtime.durable.BackupSchedule.WORDS"));
        assertThat(properties.section("Log shipping").names())
                .hasSameElementsAs(strings("runtime.shipping.ShippingSettings.WORDS"));
    }

    @Test
    void lockProperties_areThoseOfAllProviders() {
        Set<String> known = new HashSet<>(Set.of("type", "folder"));
        Services.of(LeaseStoreProvider.class).forEach(each -> known.addAll(each.words()));
        assertThat(properties.section("Locks").names()).hasSameElementsAs(known);
    }

    @Test
    void processAndDatabaseProperties_areThoseThatAreRead() throws Exception {
        List<String> known = new ArrayList<>(strings("runtime.config.Key.OWN"));
        known.addAll(strings("runtime.config.Key.OF_PROCESS"));
        assertThat(properties.section("Process").names()).hasSameElementsAs(known);
        assertThat(List.<Object>copyOf(properties.section("Databases").names()))
                .containsOnly(constant("jdbc.sql.JdbcSettings.CREATE"), constant("jdbc.sql.JdbcSettings.TIMEOUT"));
    }

    @Test
    void stateAnnotations_areListedWithTheirDefaults() {
        Map<String, String> declared = new HashMap<>();
        for (Class<?> annotation : List.of(Checkpointed.class, Journaled.class, Atomic.class)) {
            for (Method each : annotation.getDeclaredMethods()) {
                declared.put(annotation.getSimpleName() + "." + each.getName(), text(each.getDefaultValue()));
            }
        }
        Map<String, String> listed = new HashMap<>();
        for (List<String> row :
                properties.section("Attributes of the state annotations").rows()) {
            if (row.get(0).startsWith("`")) {
                // An empty default is described in words.
                listed.put(
                        row.get(0).replace("`", ""),
                        row.get(2).startsWith("`") ? row.get(2).replace("`", "") : "");
            }
        }
        assertThat(listed).isEqualTo(declared);
    }

    private static String text(Object value) {
        if (value instanceof Class<?>[] classes) {
            return classes.length == 0 ? "" : classes[0].getSimpleName();
        }
        return value instanceof Enum<?> constant ? constant.name() : value.toString();
    }

    @Test
    void commands_areThoseOfTheCommandLine() {
        List<String> commands = Stream.of(
                        Reknit.class.getAnnotation(Command.class).subcommands())
                .map(each -> each.getAnnotation(Command.class).name())
                .toList();
        assertThat(Page.of("reference/cli.md").section("Commands").names())
                .map(each -> each.split(" ")[0])
                .hasSameElementsAs(commands);
    }

    @Test
    void everyArtifact_hasAMaturity() {
        assertThat(Page.of("reference/compatibility.md").section("Maturity").names())
                .hasSameElementsAs(
                        Page.of("setup/installation.md").section("Artifacts").names());
    }

    @Test
    void metersInTheChecklist_areInTheirReference() {
        assertThat(Page.of("operate/production.md").names())
                .isNotEmpty()
                .isSubsetOf(Page.of("reference/metrics.md").names());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            permits of a bulkhead                 | runtime.bulkhead.BulkheadNumbers.MAX_PERMITS
            outcomes in a breaker                 | runtime.circuitbreaker.BreakerNumbers.MAX_CALLS
            keys of a circuit breaker             | runtime.circuitbreaker.BreakerGroup.MAX_KEYS
            permits of a rolling rate limit       | runtime.ratelimit.RateLimitNumbers.MAX_ROLLING
            abandoned attempts that are still     | runtime.time.WorkerPool.DEFAULT_MAX
            characters in a lock name             | runtime.lock.LockNumbers.LONGEST_NAME
            characters in a lock key              | runtime.scope.Keys.MAX_LENGTH
            bytes in a journal segment            | runtime.store.LogSettings.LARGEST_SEGMENT
            bytes in an encryption key            | runtime.store.StoreEncryption.LONGEST_ID
            bytes in a replicated call            | cluster.internal.raft.RatisSettings.MAX_BYTES
            names in a quorum                     | runtime.quorum.Acceptor.MAX_NAMES
            characters in a quorum value          | runtime.quorum.Quorum.LONGEST_VALUE
            events retained                       | runtime.jmx.LatestEvents.MAX_EVENTS
            objects that methods have returned    | runtime.durable.changes.WatchList.MAX_HANDED_OUT
            within returned copies                | runtime.durable.changes.WatchList.MAX_CONTAINED_BYTES
            objects that calls have stored        | runtime.durable.changes.WatchList.MAX_ARGUMENTS
            bytes in those stored objects         | runtime.durable.changes.WatchList.MAX_ARGUMENT_BYTES
            elements of a watched                 | runtime.durable.changes.WatchList.MAX_ELEMENTS
            references searched                   | runtime.state.RetainedParts.MAX_REFERENCES
            seconds that shutdown waits           | runtime.durable.checkpoint.CallStillRunningException.WAIT_SECONDS
            waits for an outbox                   | runtime.durable.Delivery.LONGEST_WAIT_SECONDS
            """)
    void limit_isThatOfTheCode(String quantity, String constant) throws Exception {
        assertThat(Page.of("reference/limits.md").rows())
                .filteredOn(row -> row.get(0).contains(quantity))
                .map(row -> row.get(1))
                .containsExactly(String.format(Locale.ROOT, "%,d", constant(constant)));
    }

    private static List<String> strings(String name) throws ReflectiveOperationException {
        return ((Collection<?>) constant(name)).stream().map(String::valueOf).toList();
    }

    private static Object constant(String name) throws ReflectiveOperationException {
        int dot = name.lastIndexOf('.');
        Field field = Class.forName("dev.reknit." + name.substring(0, dot)).getDeclaredField(name.substring(dot + 1));
        field.setAccessible(true);
        return field.get(null);
    }
}
