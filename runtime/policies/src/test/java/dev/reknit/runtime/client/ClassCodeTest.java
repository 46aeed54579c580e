package dev.reknit.runtime.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.internal.ClassCode;
import dev.reknit.runtime.internal.ClassCode.Kind;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.util.GregorianCalendar;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The calls that {@code ClassCode} reads from a class file, compared with the output of {@code javap}. */
class ClassCodeTest {
    private static final Pattern CALL =
            Pattern.compile("\\d+: invoke[vsi].*Method (?:\\S+\\.)?\"?([^.:\"]+)\"?:(\\S+)");

    /** A wrong instruction length would skip or invent calls. These classes have switches and wide instructions. */
    @ParameterizedTest
    @ValueSource(classes = {Pattern.class, BigDecimal.class, Collectors.class, GregorianCalendar.class})
    void calls_areThoseThatJavapLists(Class<?> type) throws IOException {
        StringWriter listing = new StringWriter();
        PrintWriter out = new PrintWriter(listing);
        ToolProvider.findFirst("javap").orElseThrow().run(out, out, "-c", "-p", type.getName());
        List<String> expected = CALL.matcher(listing.toString())
                .results()
                .map(each -> each.group(1) + each.group(2))
                .sorted()
                .toList();

        assertThat(ClassCode.of(type).values().stream()
                        .flatMap(List::stream)
                        .filter(each -> each.kind() == Kind.CALL)
                        .map(each -> each.name() + each.descriptor())
                        .sorted())
                .hasSizeGreaterThan(100)
                .isEqualTo(expected);
    }

    @Test
    void classWithoutAFile_isRejected() {
        Runnable lambda = () -> {};
        assertThatThrownBy(() -> ClassCode.of(lambda.getClass())).isInstanceOf(IOException.class);
    }
}
