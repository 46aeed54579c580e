package dev.reknit.weaver.rules;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.AnnotationModel.EnumValue;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Map;
import net.bytebuddy.jar.asm.Type;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link RuleFile} parses rules into annotation values, and reports each mistake with its line and a remedy. */
class RuleFileTest {
    private static final String ANY = "execution(* *(..)) => ";

    private static RuleFile parse(String... lines) {
        return RuleFile.parse("my.rules", String.join("\n", lines));
    }

    private static Map<String, Object> values(String policy) {
        RuleFile file = parse(ANY + policy);
        assertThat(file.errors()).isEmpty();
        return file.rules().get(0).policies().get(0).values();
    }

    @Test
    void commentsBlankLinesAndContinuedLines_areOneStatementEach() {
        RuleFile file = parse(
                "# all clients",
                "pointcut clients(): execution(* com.acme..*Client.*(..)) // of any package",
                "",
                "clients()",
                "    && !within(com.acme.test..*)   # not these",
                "",
                "    => Retry(maxRetries = 2),",
                "\tTimeout(800)",
                "within(com.acme.Store) => Bulkhead");
        assertThat(file.errors()).isEmpty();
        assertThat(file.rules()).extracting(PointcutRule::place).containsExactly("my.rules:4", "my.rules:9");
        assertThat(file.rules().get(0).policies())
                .extracting(AnnotationModel::descriptor)
                .containsExactly("Ldev/reknit/Retry;", "Ldev/reknit/Timeout;");
        assertThat(file.rules().get(1).policies().get(0).values()).isEmpty();
    }

    @Test
    void valuesOfAllKinds_matchThoseOfClassFiles() {
        assertThat(values("Retry(maxRetries = -1, delay = 1_000L, jitter=20, delayUnit = SECONDS, on = \"a \\\"b\\\"\","
                        + " retryOn = {java.io.IOException, RuntimeException.class}, abortOn = java.util.Map$Entry)"))
                .containsExactlyInAnyOrderEntriesOf(Map.of(
                        "maxRetries",
                        -1,
                        "delay",
                        1000L,
                        "jitter",
                        20L,
                        "delayUnit",
                        new EnumValue("Ljava/time/temporal/ChronoUnit;", "SECONDS"),
                        "on",
                        "a \"b\"",
                        "retryOn",
                        List.of(
                                Type.getObjectType("java/io/IOException"),
                                Type.getObjectType("java/lang/RuntimeException")),
                        "abortOn",
                        List.of(Type.getObjectType("java/util/Map$Entry"))));
        assertThat(values("@dev.reknit.CircuitBreaker(failureRatio = .25)")).containsEntry("failureRatio", .25);
        assertThat(values("Fallback(fallbackMethod = \"a#b // c\", skipOn = {})"))
                .containsEntry("fallbackMethod", "a#b // c")
                .containsEntry("skipOn", List.of());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '\'', textBlock = """
            execution(* *(..)) => Retri()              | there is no policy Retri, was Retry meant?; allowed: LeaderOnly, Fallback, Retry,
            execution(* *(..)) => Retry(maxRetry = 2)  | Retry has no attribute maxRetry; allowed: abortOn,
            execution(* *(..)) => Retry(maxRetries=x)  | Retry.maxRetries = x: is not a valid value; allowed: numbers of type int
            execution(* *(..)) => Retry(maxRetries=-2) | Retry.maxRetries = -2: is out of range; allowed: -1 (no limit), 0 or more
            execution(* *(..)) => Retry(jitterUnit=MILLIS) | Retry has no attribute jitterUnit
            execution(* *(..)) => Retry(delayUnit=MILLI) | Retry.delayUnit = MILLI: is not a valid value; allowed: NANOS, MICROS
            execution(* *(..)) => Retry(retryOn=IOException) | Retry.retryOn = IOException: is not a valid value; allowed: binary names with their packages
            execution(* *(..)) => Retry(on=test)       | Retry.on = test: is not a valid value; allowed: a string in double quotes
            execution(* *(..)) => CircuitBreaker(failureRatio = 0,25) | 0,25 has a comma; write 0.25
            execution(* *(..)) => Timeout(1,000)       | 1,000 has a comma; write 1000
            execution(* *(..)) => Timeout(1.000)       | Timeout.value = 1.000: may mean 1000; write 1 or 1000
            execution(* *(..)) => Timeout(soon)        | Timeout.value = soon: not a duration; allowed: a whole number of MILLIS such as 250
            execution(* *(..)) ⇒ Retry()               | there is no => in "execution(* *(..)) ⇒ Retry()", was => meant?
            execution(* *(..)) => Retry(2)             | Retry has no attribute value
            execution(* *(..)) => Retry(maxRetries=1   | expected ), found the end in
            execution(* *(..)) => Retry() Timeout(5)   | expected a comma and another policy, found Timeout in
            execution(* *(..)) => Retry(), Retry()     | names a policy twice
            execution(* *(..)) => Retry(maxRetries=1,maxRetries=2) | Retry has maxRetries twice
            execution(* *(..)) =>                      | there is no policy after =>
            execution(* *(..))                         | there is no => in
            => Retry()                                 | there is no pointcut
            execution(* *(.. => Retry()                | cannot be read as a pointcut; expected
            execution(* *(..)) within(a) => Retry()    | cannot be read as a pointcut; expected
            call(* *(..)) => Retry()                   | "call(* *(..))" is not supported: a method is guarded where it runs
            execution(Foo.new(..)) => Retry()          | is not supported: a constructor cannot be retried
            get(* a.B.c) => Retry()                    | is not supported: Reknit guards methods; allowed: execution
            this(a.B) && execution(* *(..)) => Retry() | is not supported, because it depends on run-time information
            target(a.B) => Retry()                     | is not supported, because it depends
            cflow(execution(* *(..))) => Retry()       | is not supported, because it depends
            withincode(* a.B.c()) => Retry()           | is not supported, because it depends
            @args(a.B) => Retry()                      | is not supported, because it depends
            handler(a.B) => Retry()                    | is not supported
            if(true) => Retry()                        | is not supported
            nobody() => Retry()                        | there is no pointcut nobody(); define it above
            pointcut a: within(b)                      | is not the form of a named pointcut
            pointcut a(int b): args(b)                 | is not the form of a named pointcut
            """)
    void mistake_isReportedWithItsLineAndTheRemedy(String line, String message) {
        RuleFile file = parse("", "within(a.B) => Timeout(5)", line);
        assertThat(file.errors())
                .extracting(Problem::line)
                .singleElement()
                .asString()
                .startsWith("my.rules:3: ")
                .contains(message);
        assertThat(file.rules()).isEmpty();
    }

    @Test
    void durations_areWrittenAsInProperties() {
        assertThat(values("Timeout(800ms)")).containsEntry("value", 800L);
        assertThat(values("Timeout(\"2s\")")).containsEntry("value", 2000L);
        assertThat(values("Retry(delay = 1.5m, delayUnit = SECONDS)")).containsEntry("delay", 90L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void fileWithAByteOrderMark_isReadInThatEncoding(String encoding) {
        byte[] content = "\uFEFFwithin(com.größe.*) => Timeout(5)\r\n".getBytes(Charset.forName(encoding));
        RuleFile file = RuleFile.parse("my.rules", content);
        assertThat(file.errors()).isEmpty();
        assertThat(file.rules()).hasSize(1);
    }

    @Test
    void nonUtf8File_isReadAsLatin1_andReportedWhereItMatters() {
        RuleFile inComment = RuleFile.parse("my.rules", "# für alle\nwithin(a.*) => Timeout(5)".getBytes(ISO_8859_1));
        assertThat(inComment.rules()).hasSize(1);
        assertThat(inComment.warnings()).isEmpty();
        RuleFile inRule = RuleFile.parse("my.rules", "within(größe.*) => Timeout(5)".getBytes(ISO_8859_1));
        assertThat(inRule.rules()).hasSize(1);
        assertThat(inRule.warnings())
                .extracting(Problem::line)
                .containsExactly("my.rules:1: not UTF-8, and read as ISO 8859-1: within(größe.*) => Timeout(5); save"
                        + " the file in UTF-8");
    }

    @Test
    void namedPointcut_mayReferOnlyToEarlierOnes() {
        assertThat(parse(
                                "pointcut a(): within(x.Y)",
                                "pointcut b(): a() || within(x.Z)",
                                "b() && execution(* *(..)) => Retry")
                        .errors())
                .isEmpty();
        assertThat(parse("pointcut a(): b()", "pointcut b(): a()").errors())
                .hasSize(2)
                .allMatch(each -> each.line().contains("there is no pointcut"));
        assertThat(parse("pointcut a(): within(x.Y)", "pointcut a(): within(x.Z)")
                        .errors())
                .extracting(Problem::line)
                .containsExactly("my.rules:2: there is a pointcut a() already; give this one another name");
    }

    @Test
    void severalMistakes_areAllReported() {
        assertThat(parse("call(* *(..)) => Retry", "within(a) => Retri", "within(a) => Retry")
                        .errors())
                .hasSize(2);
    }
}
