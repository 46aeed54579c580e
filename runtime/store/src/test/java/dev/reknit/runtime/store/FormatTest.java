package dev.reknit.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Durability;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The stored bytes match {@code docs/reference/format.md}. */
class FormatTest {
    private static final LogSettings SETTINGS = LogSettings.DEFAULTS.withSegmentBytes(512);

    /** A closed segment with two records of one batch. Omitted bytes are 0. */
    private static final String SEGMENT = """
            0000  52 4b 4e 49 54 4c 4f 47  magic: "RKNITLOG"
            0008  00 00 00 04              version 4
            000c  00 00 00 80              length of the header: 128
            0010  11 22 33 44 55 66 77 88  id
            0018  00 00 00 00 00 00 00 01  number 1
            0020  00 00 00 00 00 00 02 00  extent 512
            0028  00 00 01 8b cf e5 68 00  created: 1700000000000 ms
            0030  00 00 00 00 00 00 00 00  check of the key: none
            0038  00                       length of the key's id: 0
            0078  00 00 00 00              0
            007c  f7 5e 3f 48              CRC32C of bytes 0 to 123
            0080  e5 90 26 98              checksum: CRC32C of the next 30 bytes, xor the salt
            0084  00 00 00 0a              length 10
            0088  00 00 00 00 00 00 00 01  number 1
            0090  00 00 00 01              place 1: record 0 and all before it were safe
            0094  07                       type 7
            0095  00                       form 0
            0096  00 00                    0
            0098  64 65 70 6f 73 69 74 20  data: "deposit 42"
            00a0  34 32
            00a2  00 00 00 00 00 00        padding
            00a8  2f a1 60 ab              checksum: CRC32C of the next 28 bytes, xor the salt
            00ac  00 00 00 08              length 8
            00b0  00 00 00 00 00 00 00 02  number 2
            00b8  00 00 00 02              place 2: record 0 and all before it were safe
            00bc  07                       type 7
            00bd  00                       form 0
            00be  00 00                    0
            00c0  77 69 74 68 64 72 61 77  data: "withdraw"
            00c8  61 39 7e 84              checksum: CRC32C of the next 20 bytes, xor the salt
            00cc  00 00 00 00              length 0
            00d0  00 00 00 00 00 00 00 03  number 3
            00d8  00 00 00 01              place 1: record 2 and all before it were safe
            00dc  ff                       type 255: closed in good order
            00dd  00                       form 0
            00de  00 00                    0
            """;

    @Test
    void segment_hasTheDocumentedBytes() throws IOException {
        FileHeader header = new FileHeader(FileHeader.Kind.SEGMENT, 0x1122334455667788L, 1, 512, 1_700_000_000_000L);
        Batch batch = new Batch(Frame.salt(header.id()), false, 100, 100);
        ByteBuffer file = ByteBuffer.allocate(512).put(header.bytes());
        batch.begin(1);
        batch.add(7, buffer -> buffer.put("deposit 42".getBytes(StandardCharsets.UTF_8)));
        batch.add(7, buffer -> buffer.put("withdraw".getBytes(StandardCharsets.UTF_8)));
        batch.beginWriting();
        file.put(batch.cut(512));
        batch.begin(3);
        batch.add(Frame.CLOSED, buffer -> {});
        batch.beginWriting();
        file.put(batch.cut(512));
        assertThat(new StrangersReader(file.array()).explained()).isEqualTo(SEGMENT);
    }

    /** The example has random bytes, so it is only read, by the independent reader and by the store. */
    @Test
    void encryptedExample_isReadWithItsKey() throws IOException {
        String document = Files.readString(document()).replace("\r", "");
        String example = document.substring(document.lastIndexOf("```\n0000 ") + 4);
        example = example.substring(0, example.indexOf("```"));
        byte[] file = bytes(example);
        byte[] key = new byte[32];
        for (int i = 0; i < key.length; i++) {
            key[i] = (byte) i;
        }
        StrangersReader stranger = new StrangersReader(file, key);
        assertThat(stranger.explained()).isEqualTo(example);

        SimulatedDisk disk = new SimulatedDisk();
        disk.put(Segments.name(1, Snapshot.SUFFIX), file);
        List<StrangersReader.Record> read = new ArrayList<>();
        try (Folder folder = disk.open()) {
            Snapshots snapshots =
                    Snapshots.open(folder, new SnapshotForm(new StoreEncryption(new Keys().add("2026-11", 0)), false));
            snapshots.read(
                    snapshots.list().get(0),
                    (number, type, data) -> read.add(new StrangersReader.Record(
                            number, type, StandardCharsets.UTF_8.decode(data).toString())));
        }
        assertThat(read).isEqualTo(stranger.records()).hasSize(1);
    }

    /** Parses a hex dump. Each line has an offset, two spaces and the bytes at that offset; all other bytes are 0. */
    private static byte[] bytes(String example) {
        ByteBuffer file = ByteBuffer.allocate(1_024);
        int end = 0;
        for (String line : example.lines().toList()) {
            byte[] bytes = HexFormat.ofDelimiter(" ")
                    .parseHex(line.substring(6).split(" {2}")[0].strip());
            int at = Integer.parseInt(line.substring(0, 4), 16);
            file.put(at, bytes);
            end = Math.max(end, at + bytes.length);
        }
        return Arrays.copyOf(file.array(), (end + 7) & -8);
    }

    private static Path document() {
        Path folder = Path.of("").toAbsolutePath();
        while (folder != null && !Files.exists(folder.resolve("docs/reference/format.md"))) {
            folder = folder.getParent();
        }
        return folder.resolve("docs/reference/format.md");
    }

    @Test
    void store_isReadableFromTheSpecificationAlone() {
        SimulatedDisk disk = new SimulatedDisk();
        List<StrangersReader.Record> written = new ArrayList<>();
        Folder folder = disk.open();
        try (Log log = Log.open(folder, SETTINGS)) {
            for (int i = 1; i <= 40; i++) {
                String text = "x".repeat(i);
                log.append(i, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), Durability.SYNC);
                written.add(new StrangersReader.Record(i, i, text));
            }
        }
        List<StrangersReader.Record> read = new ArrayList<>();
        disk.files().forEach((name, bytes) -> {
            if (name.endsWith(".log")) {
                read.addAll(new StrangersReader(bytes).records());
            }
        });
        assertThat(read).isEqualTo(written);
        Snapshots.open(folder)
                .write(
                        40,
                        output -> written.forEach(each -> output.add(
                                each.type(), buffer -> buffer.put(each.text().getBytes(StandardCharsets.UTF_8)))));
        assertThat(new StrangersReader(disk.files().get(Segments.name(1, Snapshot.SUFFIX))).records())
                .isEqualTo(written);
    }
}
