package dev.reknit.house;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.BreakerState;
import dev.reknit.runtime.durable.ReplicaEvent;
import dev.reknit.runtime.event.Condition;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.EventCode;
import dev.reknit.runtime.event.Fields;
import dev.reknit.runtime.event.Kind;
import dev.reknit.runtime.event.Notice;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.runtime.lock.LeaseEvent;
import dev.reknit.runtime.redundancy.Aligned;
import dev.reknit.workflow.internal.store.WorkflowCode;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.RecordComponent;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks the tables of {@code docs/reference/events.md} and the places that report events against the declared codes.
 */
class EventCodesTest {
    /** The extensions are built before this module, but are not on its class path. */
    private static final ClassLoader EXTENSIONS = new URLClassLoader(
            new URL[] {classesOf("cluster"), classesOf("spring-boot")}, Event.class.getClassLoader());

    private static final List<EventCode> CODES = Stream.<EventCode[]>of(
                    Kind.values(),
                    StoreCode.values(),
                    WeaveCode.values(),
                    RuntimeCode.values(),
                    WorkflowCode.values(),
                    (EventCode[]) extension("cluster.ClusterCode").getEnumConstants(),
                    (EventCode[]) extension("spring.SpringCode").getEnumConstants())
            .flatMap(Stream::of)
            .filter(each -> each != Kind.EXTENSION)
            .toList();

    private static final List<Class<?>> RECORDS = Stream.concat(
                    Stream.of(
                            Event.class,
                            extension("cluster.ClusterEvent"),
                            ReplicaEvent.class,
                            Aligned.class,
                            Notice.class),
                    Stream.of(LeaseEvent.class.getClasses()))
            .flatMap(EventCodesTest::records)
            .filter(each -> each.isRecord() && Event.class.isAssignableFrom(each))
            .toList();

    private static final List<House.Source> PRODUCT = House.sources(".java").stream()
            .filter(each -> each.path().matches("(runtime|extensions|agent|weaver)/(?!tests/).*src/main/.*"))
            .toList();

    private static final Pattern HEADLINE = Pattern.compile("^\\*(.+?)\\.\\* ");

    private record Row(String code, String topic, String level, String headline, String fields) {
        Row {
            headline = headline.toLowerCase(Locale.ROOT); // The page capitalizes it.
        }
    }

    @Test
    void tables_listEveryCodeOnce() throws IOException {
        assertThat(rows())
                .extracting(Row::code)
                .doesNotHaveDuplicates()
                .containsExactlyInAnyOrderElementsOf(
                        CODES.stream().map(EventCode::name).toList());
        assertThat(CODES).extracting(EventCode::message).doesNotHaveDuplicates();
        assertThat(sourcesWith("implements Condition"))
                .isSubsetOf(CODES.stream()
                        .map(each -> each.getClass().getSimpleName() + ".java")
                        .toList());
    }

    @Test
    void rows_describeTheEventsWithTheirCode() throws Exception {
        for (Row row : rows()) {
            assertThat(samples(code(row.code())))
                    .map(event ->
                            new Row(row.code(), event.topic(), event.severity().name(), event.message(), fields(event)))
                    .contains(row);
            assertThat(row.fields().split(", ")).as(row.code()).doesNotHaveDuplicates();
        }
    }

    @Test
    void everyCondition_isReportedSomewhere() {
        List<String> texts = PRODUCT.stream()
                .map(House.Source::text)
                .filter(each -> each.contains("Code.") || each.contains(" code="))
                .toList();
        assertThat(CODES).filteredOn(Condition.class::isInstance).allMatch(code -> {
            String literal = code.severity() + " " + code.message() + " code=" + code.name();
            return texts.stream().anyMatch(each -> each.contains("Code." + code.name()) || each.contains(literal));
        });
    }

    /** Many conditions are too rare for a test of their own, and the compiler does not count varargs. */
    @Test
    void reports_passOneValueForEachField() {
        Pattern call = Pattern.compile(
                "\\b(?:Store|Runtime|Cluster|Spring|Workflow)Code\\.(\\w+)\\s*\\.(with|at)\\(|\\.report\\((?=\\s*StoreCode\\.(\\w+))");
        int checked = 0;
        for (House.Source source : PRODUCT) {
            String text = source.text();
            for (Matcher found = call.matcher(text); found.find(); checked++) {
                Condition code = (Condition) code(found.group(found.group(1) != null ? 1 : 3));
                int values = countArguments(text.substring(found.end())) - ("with".equals(found.group(2)) ? 0 : 1);
                assertThat(code.definition().fields())
                        .as("%s in %s", code, source.name())
                        .hasSize(values);
            }
        }
        assertThat(checked).isGreaterThan(50);
    }

    @Test
    void product_logsNothingWithoutACode() {
        assertThat(
                        sourcesWith(
                                "System\\.err\\s*\\.print\\w*\\((?![^;]* code=)|(LoggerFactory|LogFactory|System|Logger)\\.getLog"))
                .containsOnly("ErrorStream.java", "Slf4jListener.java", "LogbackLayouts.java");
        assertThat(sourcesWith("new (StoreEvent\\.)?Noticed\\(")).containsOnly("StoreCode.java");
    }

    private static URL classesOf(String extension) {
        try {
            return House.root()
                    .resolve("extensions/" + extension + "/target/classes")
                    .toUri()
                    .toURL();
        } catch (MalformedURLException e) {
            throw new AssertionError(e);
        }
    }

    private static Class<?> extension(String name) {
        try {
            return EXTENSIONS.loadClass("dev.reknit." + name);
        } catch (ClassNotFoundException e) {
            throw new AssertionError("build the extensions first", e);
        }
    }

    private static List<String> sourcesWith(String regex) {
        Pattern pattern = Pattern.compile(regex);
        return PRODUCT.stream()
                .filter(each -> pattern.matcher(each.text()).find())
                .map(House.Source::name)
                .toList();
    }

    private static int countArguments(String afterParenthesis) {
        String text = afterParenthesis.replaceAll("\"(?:[^\"\\\\]++|\\\\.)*+\"", "s");
        int count = text.startsWith(")") ? 0 : 1;
        for (int i = 0, depth = 0; depth >= 0; i++) {
            switch (text.charAt(i)) {
                case '(' -> depth++;
                case ')' -> depth--;
                case ',' -> count += depth == 0 ? 1 : 0;
                default -> {}
            }
        }
        return count;
    }

    private static List<Row> rows() throws IOException {
        List<Row> rows = new ArrayList<>();
        String topic = "";
        String introduction = "";
        for (String line : Files.readAllLines(House.root().resolve("docs/reference/events.md"))) {
            if (line.startsWith("### reknit.")) {
                topic = line.substring("### reknit.".length());
                introduction = "";
            } else if (!line.startsWith("|")) {
                introduction += line;
            } else if (!topic.isEmpty() && line.startsWith("| `")) {
                String[] cells = line.replace("`", "").split(" *\\| *", -1);
                String own = cells[3].isEmpty() ? stated(introduction, "default fields are") : cells[3];
                String fields = Stream.of(stated(introduction, "fields follow"), own)
                        .filter(each -> !each.isEmpty())
                        .collect(Collectors.joining(", "));
                Matcher shown = HEADLINE.matcher(cells[4]);
                String headline = shown.find() ? shown.group(1) : code(cells[1]).message();
                rows.add(new Row(cells[1], topic, cells[2], headline, fields));
                assertThat(cells[4]).as("what to do about %s", cells[1]).endsWith(".");
            }
        }
        return rows;
    }

    /** Returns what the introduction of a table states for its rows after these words, or an empty string. */
    private static String stated(String introduction, String words) {
        Matcher found = Pattern.compile(words + " `([^`]+)`").matcher(introduction);
        return found.find() ? found.group(1) : "";
    }

    private static EventCode code(String name) {
        return CODES.stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no code " + name));
    }

    private static Stream<Class<?>> records(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(EventCodesTest::records)
                : Stream.of(type);
    }

    /** Returns an event of each record that can have the code. */
    private static List<Event> samples(EventCode code) throws ReflectiveOperationException {
        List<Event> samples = new ArrayList<>();
        for (Class<?> type : RECORDS) {
            sample(code, type).ifPresent(samples::add);
        }
        return samples;
    }

    /** Constructs a record with those values that decide on codes, until it has the given code. */
    private static Optional<Event> sample(EventCode code, Class<?> type) throws ReflectiveOperationException {
        List<String> texts = List.of("", "Bulkhead", "RateLimit");
        if (code instanceof Condition condition) {
            Notice notice = condition.with(condition.definition().fields().toArray());
            if (type == Notice.class) {
                return Optional.of(notice);
            }
            texts = List.of(notice.text());
        } else if (type == Notice.class) {
            return Optional.empty();
        }
        Class<?>[] types = Stream.of(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new);
        for (String text : texts) {
            for (BreakerState state : BreakerState.values()) {
                Map<Class<?>, Object> samples =
                        Map.of(String.class, text, BreakerState.class, state, Set.class, Set.of(), Class.class, type);
                Object[] values = Stream.of(types)
                        .map(each -> samples.getOrDefault(each, Array.get(Array.newInstance(each, 1), 0)))
                        .toArray();
                if (type == Event.AttemptFailed.class || type == Event.GaveUp.class) {
                    values[values.length - 1] = "HTTP 503"; // An empty status is not logged.
                }
                Event event = (Event) type.getConstructor(types).newInstance(values);
                if (event.eventCode().equals(code)) {
                    return Optional.of(event);
                }
            }
        }
        return Optional.empty();
    }

    private static String fields(Event event) {
        List<String> names = new ArrayList<>();
        event.fields(new Fields() {
            @Override
            public void put(String name, Object value) {
                names.add(name);
            }

            @Override
            public void putAlias(String name, Object value) {}
        });
        return String.join(", ", names);
    }
}
