package dev.reknit.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Parsing of keys from strings and files. */
class KeyRingTest {
    private static final String ONE = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
    private static final String TWO = "//////////////////////////////////////////8=";

    @TempDir
    Path folder;

    @Test
    void lastKey_isTheCurrentOne() throws Exception {
        Path file = Files.writeString(
                folder.resolve("keys"), "# of the year\n2026-10 = " + ONE + "\n\n 2026-11=" + TWO + "\n");
        assumeTrue(Files.getFileStore(file).supportsFileAttributeView("posix"));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        KeyRing ring = KeyRing.ofFile(file);
        assertThat(ring.currentId()).isEqualTo("2026-11");
        assertThat(ring.key("2026-10").getEncoded()).hasSize(32).startsWith(0, 1, 2);
        assertThat(ring.key("2026-09")).isNull();
        assertThat(KeyRing.ofVariable("KEYS", "a=" + ONE + ",b=" + TWO).currentId())
                .isEqualTo("b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void fileWithAByteOrderMark_isRead(String encoding) throws Exception {
        Path file = Files.write(
                folder.resolve("keys"),
                ("\uFEFFa = " + ONE + "\r\nb = " + TWO + "\r\n").getBytes(Charset.forName(encoding)));
        assumeTrue(Files.getFileStore(file).supportsFileAttributeView("posix"));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        KeyRing ring = KeyRing.ofFile(file);
        assertThat(ring.key("a").getEncoded()).hasSize(32).startsWith(0, 1, 2);
        assertThat(ring.currentId()).isEqualTo("b");
    }

    @ParameterizedTest
    @CsvSource({
        "rw-------, false, false",
        "r--------, false, false",
        "r--r-----, false, true", // a mounted secret, as members of its group see it
        "rw-r-----, false, true",
        "rw-rw----, true, true",
        "r--r--r--, true, true",
        "rw-r--r--, true, true",
        "rw----r--, true, true",
    })
    void fileOwnedByTheAdministrator_mayBeGroupReadable(String permissions, boolean isRootsOpen, boolean isOwnOpen) {
        Set<PosixFilePermission> given = PosixFilePermissions.fromString(permissions);
        assertThat(KeyRing.isOpenToOthers(true, given)).isEqualTo(isRootsOpen);
        assertThat(KeyRing.isOpenToOthers(false, given)).isEqualTo(isOwnOpen);
    }

    @Test
    void worldReadableFile_isRejectedWithTheRemedy() throws Exception {
        Path file = Files.writeString(folder.resolve("keys"), "a=" + ONE);
        assumeTrue(Files.getFileStore(file).supportsFileAttributeView("posix"));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        assertThatThrownBy(() -> KeyRing.ofFile(file))
                .isInstanceOf(StoreException.class)
                .hasMessageStartingWith(
                        "Others have access to the key file " + file + ", which is rw-r--r--. Restrict it: chmod 6")
                .hasMessageContaining("for a secret in Kubernetes: defaultMode: 0440")
                .hasMessageEndingWith("reknit.store.<name>.encryption = env:<name>");
        assertThatThrownBy(() -> KeyRing.ofFile(folder.resolve("none")))
                .hasMessage("Cannot read the key file " + folder.resolve("none") + ": it does not exist, relative to "
                        + Path.of("").toAbsolutePath()
                        + ". Put it there, or name another: reknit.store.<name>.encryption = file:<path>")
                .satisfies(thrown -> assertThat(thrown.getStackTrace())
                        .as("the caller's")
                        .anyMatch(each -> each.getClassName().equals(KeyRingTest.class.getName())));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "' '                    | there is no key in it",
                "just a word            | entry 1 is not of the form id = key",
                "a=" + ONE + ",=" + TWO + " | entry 2 is not of the form id = key",
                "a=?                    | key 'a' is not in Base64",
                "a=AAEC                 | key 'a' has 3 bytes; allowed: 32",
                "a=" + ONE + ",a=" + TWO + " | key 'a' is defined twice",
            })
    void malformedKey_isRejectedWithoutRevealingIt(String text, String reason) {
        assertThatThrownBy(() -> KeyRing.ofVariable("KEYS", text))
                .isInstanceOf(StoreException.class)
                .hasMessage("Cannot load keys from the environment variable KEYS: " + reason
                        + ". To generate a key: openssl rand -base64 32");
        assertThatThrownBy(() -> KeyRing.ofVariable("KEYS", null))
                .hasMessage("The environment variable KEYS, which should hold the keys of a store, is not set.");
    }
}
