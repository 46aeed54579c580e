package dev.reknit.runtime.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.config.PropertiesFile;
import dev.reknit.runtime.config.Setting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A configured location is read as the user meant it, or rejected with the cause. Data that already exists under the
 * literal name is never abandoned silently.
 *
 * <p>In the tables, bars separate the values that have the same result.
 */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "uses POSIX paths and file names")
class LocationsTest {
    @TempDir
    Path base;

    private LocationParser parser() {
        return new LocationParser(base, base.resolve("ann").toString(), false);
    }

    private void fill(String folder) throws IOException {
        Files.createFile(Files.createDirectories(base.resolve(folder)).resolve("lock"));
    }

    private static Setting property(String value) throws IOException {
        byte[] file = ("reknit.store.default.folder = " + value).getBytes(StandardCharsets.UTF_8);
        return PropertiesFile.read("reknit.properties", file).settings().get(0);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '^', textBlock = """
            "my data"|'my data'|“my data”| my data\t|\u00a0my data\u200b|"'my data'"|file:my data => my data
            file:///srv/a%20b+c|file:/srv/a b+c|FILE://localhost/srv/a b+c|"file:///srv/a b+c/" => /srv/a b+c
            file:///srv/100% => /srv/100%
            file://./data|file:./data => ./data
            ~|~/ => ann
            ~/data|"~/data"|file:~/data|file://~/data|~//data => ann/data
            """)
    void spelling_isReadAsMeant(String values, String meant) {
        assertThat(values.split("\\|"))
                .allSatisfy(
                        each -> assertThat(base.resolve(parser().path(each))).isEqualTo(base.resolve(meant)));
    }

    @Test
    void oddName_isAnOrdinaryPath() {
        String names = """
                .|../data|my data (2)|Outer$Inner|share$|$5|100%|50%-75%|a%20b%20c|M%C3%BCller|a+b|a=b|a,b|[old]|{x}
                ann@example.com|job@2@tmp|@scope/name|data~|PROGRA~1|./~x|a#b|Disk #2|C# code|ann's|users'|R&D|s3/data
                backup-2026-01-01T03:00:00|daily@03:30|03:30|/srv/a:b|./nas:backups|/srv//data|nullable|.hidden""";
        assertThat(names.split("[|\n]"))
                .allSatisfy(each -> assertThat(parser().path(each)).isEqualTo(Path.of(each)));
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '^', textBlock = """
            | |""|' ' => empty
            ${DATA}/store|./${DATA:-x}|/srv/$USER|app-$ENV|$(pwd)/x|%APPDATA%\\x|%CD%/x|%data%|x/#{a.b} => variable
            {{ .Values.dir }}|@project.build.directory@/x|/srv/<name>|file:///${X}|file:%DATA%/x|s3://b/$ENV => variable
            null/store|undefined => unset variable
            s3://b/shop|S3://b|s3:/b|s3:b|s3:\\\\b|"sftp://ann@nas/x" => ship.to
            ss3://b|https://nas/x|nas:/backups|nas:backups|nas.example.com:/x|fiel:///srv => local path is required
            s3//b|s3;//b|s3 ://b|://b|/srv/s3:/b|file//srv => mistyped URL
            ann@nas:backups|ann@192.0.2.1:/x|ann@nas:22/x|ann@192.0.2.1:22/x => sftp://user@host/path
            192.0.2.1:/export|my-nas:backups|[::1]:/x => host:path
            jdbc:postgresql://db/shop|JDBC:h2:x|postgres://db/shop => type = jdbc
            classpath:data|classpath*:/data => class path
            C:\\data|c:/data|C:data|data\\store|\\\\nas\\share|file:///C:/data => Windows
            //nas/share => network share
            file://nas/share|file: => three slashes
            ~bob/data => only ~
            datareknit.locks.folder = /locks => end of the line
            data # volume|data #volume|data# volume|data // volume|data ; volume|"data" # volume|s3://b #x => comment
            "data|data"|'data => quote
            = data|data;|data,|/a, /b => separator
            a\tb|a\0b => control character
            """)
    void mistake_isRejectedWithItsCause(String values, String cause) {
        assertThat(values.split("\\|"))
                .allSatisfy(each -> assertThatThrownBy(() -> parser().path(each))
                        .isInstanceOf(LocationException.class)
                        .hasMessageContaining(cause));
        assertThat(base).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"~/data", "\"data\"", "file:///data", "${DATA}/store", "data # x", "C:\\data", "a1:b", "data "})
    void dataUnderTheLiteralName_staysInUse(String value) throws IOException {
        fill(value);
        assertThat(parser().path(value)).isEqualTo(Path.of(value));
    }

    @Test
    void oddFolderThatExists_takesNewSubfolders() throws IOException {
        Files.createDirectory(base.resolve("$archive"));
        assertThat(parser().path("$archive/store")).isEqualTo(Path.of("$archive/store"));
        assertThatThrownBy(() -> parser().path("$archive/$NAME")).hasMessageContaining("variable");
    }

    @Test
    void dataUnderBothReadings_isRejectedWithValuesThatWork() throws IOException {
        fill("~/data");
        fill("ann/data");
        for (Path each : List.of(base.resolve("~/data"), base.resolve("ann/data"))) {
            assertThatThrownBy(() -> parser().path("~/data"))
                    .hasMessageContaining(each.toUri().toString());
            assertThat(parser().path(each.toUri().toString())).isEqualTo(each);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"s3://bucket/shop", "ann@nas:/shop"})
    void dataUnderARemoteAddress_isReportedAndCanBeOpened(String value) throws IOException {
        fill(value);
        assertThatThrownBy(() -> parser().path(value)).hasMessageContaining(base + " contains data");
        assertThat(parser().path("./" + value)).isEqualTo(Path.of("./" + value));
    }

    @ParameterizedTest
    @ValueSource(strings = {"data\\store", ".\\data", "C:\\users\\new", "\\temp", "~\\data"})
    void singleBackslashInAPropertiesFile_isRejectedAndShownAsTyped(String value) throws IOException {
        Setting setting = property(value);
        assertThatThrownBy(() -> parser().path(setting.value())).hasMessageContainingAll(value, "properties file");
    }

    @Test
    void escapesInAPropertiesFile_keepTheirData() throws IOException {
        fill("datastore");
        assertThat(parser().path(property("data\\store").value())).isEqualTo(Path.of("datastore"));
        assertThat(property("C\\:\\\\my\\ d\\u0061ta").value()).isEqualTo("C:\\my data");
    }

    @Test
    void onWindows_drivesAndSharesAreAccepted() {
        LocationParser windows = new LocationParser(base, "?", true);
        assertThat(List.of("C:\\data", "C:/data", "\\\\nas\\c$\\data"))
                .allSatisfy(each -> assertThat(windows.path(each)).hasToString(each));
        assertThat(windows.path("file:///C:/data")).hasToString("C:/data");
        assertThatThrownBy(() -> windows.path("C:data")).hasMessageContaining("drive letter");
        assertThatThrownBy(() -> windows.path("~/data")).hasMessageContaining("no home directory");
    }

    @Test
    void url_isNormalizedAndOtherwiseUnchanged() {
        assertThat(Locations.parse(" 'S3://Bucket/M%C3%BC%E6%9D%B1' ").text())
                .isEqualTo("s3://Bucket/M%C3%BC%E6%9D%B1");
        for (String rest : List.of(
                "//db:5432/shop?user=a@b&password=${x} #",
                "//db/shop#default/Cart/$ann",
                "//db/shop?currentSchema=$user")) {
            assertThat(Locations.jdbcUrl("JDBC:PostgreSQL:" + rest)).isEqualTo("jdbc:postgresql:" + rest);
        }
        assertThat(Redaction.of("jdbc:postgresql://db:5432/shop?user=a@b&password=c@d&ssl=true"))
                .isEqualTo("jdbc:postgresql://db:5432/shop?user=a@b&password=***&ssl=true");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s3://id:hush/hush@b",
                "s3:/id:hush@b",
                "s3//id:hush@b",
                "sftp://ann:hush@hush#?@nas/x",
                "ann:hush@nas:/x",
                "sftp://ann@corp:hush@nas/x",
                "https://hush@nas",
                "s3://b?X-Amz-Signature=hush",
                "jdbc:postgresql://${DB}/x?password=hush&hush",
                "jdbc:h2:x;PWD=hush",
                "jdbc:oracle:thin:ann/hush@db"
            })
    void secret_isInNoMessage(String value) {
        assertThatThrownBy(() -> Locations.path(value)).hasMessageNotContaining("hush");
        assertThat(new Setting("reknit.locks.folder", value, "").toString()).doesNotContain("hush");
    }

    @Test
    void pathArgument_isRejectedOnlyIfMadeFromAUrlOrVariable() {
        for (Path each :
                List.of(Path.of("s3://b/x"), base.resolve("s3://b"), Path.of("a@nas:x"), base.resolve("${X}/y"))) {
            assertThatThrownBy(() -> Locations.path(each)).isInstanceOf(LocationException.class);
        }
        for (Path each : List.of(Path.of(""), base.resolve("a # b;"), base.resolve("03:30"))) {
            assertThat(Locations.path(each)).isEqualTo(each);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a,b", "\"a, b\"", "\"a\", \"b\"", "[a, 'b']"})
    void list_isSplitAtCommas(String value) {
        assertThat(Locations.split(value))
                .map(each -> Locations.parse(each).text())
                .containsExactly("a", "b");
    }
}
