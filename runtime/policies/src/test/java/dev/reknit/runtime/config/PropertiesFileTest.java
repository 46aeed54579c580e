package dev.reknit.runtime.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares {@link PropertiesFile} with {@link Properties}, which does not report line numbers. */
class PropertiesFileTest {
    @Provide
    Arbitrary<String> files() {
        return Arbitraries.of(
                        "a", "b", "é", "/", " ", "\t", "\f", "=", ":", "#", "!", "\\", "\n", "\r", "\r\n", "\\u0041")
                .list()
                .ofMaxSize(40)
                .map(each -> String.join("", each));
    }

    @Property
    void parse_readsWhatPropertiesRead(@ForAll("files") String text) throws IOException {
        Properties twin = new Properties();
        boolean malformed = false;
        try {
            twin.load(new StringReader(text));
        } catch (IllegalArgumentException escape) {
            malformed = true;
        }
        if (malformed) {
            assertThatThrownBy(() -> parse(text)).isInstanceOf(IOException.class);
        } else {
            Map<String, String> read = new HashMap<>();
            parse(text).forEach(each -> read.put(each.key(), each.value()));
            // An empty key has no meaning, and a file that ends with a backslash yields one by accident.
            read.remove("");
            twin.remove("");
            assertThat(read).isEqualTo(twin);
        }
    }

    @Test
    void keys_haveTheirStartingLine() throws IOException {
        assertThat(parse("# comment\n\nRetry/delay = 1\r\nTimeout/value: \\\n  250ms\nRetry/on=x"))
                .containsExactly(
                        new Setting("Retry/delay", "1", "reknit.properties:3"),
                        new Setting("Timeout/value", "250ms", "reknit.properties:4"),
                        new Setting("Retry/on", "x", "reknit.properties:6"));
    }

    @Test
    void byteOrderMark_isSkipped() throws IOException {
        assertThat(parse("\uFEFFRetry/delay=1")).extracting(Setting::key).containsExactly("Retry/delay");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void fileWithAByteOrderMark_isReadInThatEncoding(String encoding) throws IOException {
        byte[] content = "\uFEFFFallback/value=Grüße\r\n".getBytes(Charset.forName(encoding));
        assertThat(PropertiesFile.read("reknit.properties", content).settings())
                .containsExactly(new Setting("Fallback/value", "Grüße", "reknit.properties:1"));
    }

    @Test
    void otherEncodingThatLooksLikeUtf8_isRejected() {
        assertThatThrownBy(() -> PropertiesFile.read("reknit.properties", "a=1".getBytes(StandardCharsets.UTF_16LE)))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith("not UTF-8, since it contains NUL characters; save it in that encoding");
    }

    @Test
    void malformedEscape_isRejectedWithItsLine() {
        assertThatThrownBy(() -> parse("a=1\nb=\\u12x"))
                .isInstanceOf(IOException.class)
                .hasMessage("line 2: malformed escape \\u12x; allowed: four hexadecimal digits after \\u");
    }

    @Test
    void nonUtf8File_isReadAsLatin1_andReportedWhereItMatters() throws IOException {
        PropertiesFile file = PropertiesFile.read(
                "reknit.properties", "# für alle\nRetry/delay=1\nFallback/value=Grüße".getBytes(ISO_8859_1));
        assertThat(file.settings())
                .containsExactly(
                        new Setting("Retry/delay", "1", "reknit.properties:2"),
                        new Setting("Fallback/value", "Grüße", "reknit.properties:3"));
        assertThat(file.doubt())
                .isEqualTo("not UTF-8, and read as ISO 8859-1: Fallback/value = \"Grüße\" (reknit.properties:3);"
                        + " save it in UTF-8");
    }

    @Test
    void nonUtf8BytesOnlyInComments_areNotReported() throws IOException {
        assertThat(PropertiesFile.read("reknit.properties", "# für alle\nRetry/delay=1".getBytes(ISO_8859_1))
                        .doubt())
                .isEmpty();
    }

    @Test
    void noBreakSpaces_areStrippedFromKeysAndValues() throws IOException {
        assertThat(parse("\u00A0Retry/delay\u00A0=\u00A0 3\u00A0\n\u00A0\nTimeout/value = 2\u202F"))
                .containsExactly(
                        new Setting("Retry/delay", "3", "reknit.properties:1"),
                        new Setting("Timeout/value", "2", "reknit.properties:3"));
    }

    private static List<Setting> parse(String text) throws IOException {
        return PropertiesFile.read("reknit.properties", text.getBytes(UTF_8)).settings();
    }
}
