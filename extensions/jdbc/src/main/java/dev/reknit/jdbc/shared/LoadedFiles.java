package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.folder.FileRow;
import dev.reknit.jdbc.folder.Pieces;
import dev.reknit.jdbc.sql.Sql;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The files of one object, with the contents of the small ones, as one query returns them. Not thread-safe. */
final class LoadedFiles {
    static final String COLUMNS = "f.file, f.name, f.size, p.position, p.number, p.data";

    private static final int MAX_FILE_BYTES = 64 << 10;

    /** The join clause to append after the table {@code reknit_file f}. */
    static final String JOIN_PIECES =
            " left join reknit_piece p on p.folder = f.folder and p.file = f.file and f.size <= " + MAX_FILE_BYTES;

    /** A file with more pieces than this is merged, because each commit adds a piece and each load reads them all. */
    private static final int MAX_PIECES = 8;

    private final Map<Long, FileRow> files = new HashMap<>();
    private final List<Part> parts = new ArrayList<>();

    private record Part(long file, long position, long number, ByteBuffer data) {}

    /** Loads the files of a folder that nobody writes meanwhile. */
    static LoadedFiles of(Connection connection, long folder, UnaryOperator<String> qualify) throws SQLException {
        LoadedFiles loaded = new LoadedFiles();
        String sql = "select " + COLUMNS + " from reknit_file f" + JOIN_PIECES + " where f.folder = ?";
        Sql.list(connection, qualify.apply(sql), loaded::add, folder);
        return loaded;
    }

    /** Adds a row that begins with the {@link #COLUMNS}, which an outer join may have left null. */
    LoadedFiles add(ResultSet row) throws SQLException {
        long file = row.getLong(1);
        if (!row.wasNull()) {
            if (!files.containsKey(file)) {
                files.put(file, new FileRow(file, row.getString(2), row.getLong(3)));
            }
            byte[] data = row.getBytes(6);
            if (data != null) {
                parts.add(new Part(file, row.getLong(4), row.getLong(5), ByteBuffer.wrap(data)));
            }
        }
        return this;
    }

    /** Returns whether the contents of every file were loaded. */
    boolean isComplete() {
        return files.values().stream().allMatch(each -> each.size() <= MAX_FILE_BYTES);
    }

    /** Passes each file with its contents, which are null for a large one. */
    void forEach(BiConsumer<FileRow, byte @Nullable []> action) {
        Map<Long, byte[]> contents = contents();
        files.values().forEach(each -> action.accept(each, contents.get(each.number())));
    }

    /** Returns the writes that replace the pieces of each fragmented file by one. */
    List<FolderRows.Write> merges() {
        Map<Long, List<Part>> byFile = parts.stream().collect(Collectors.groupingBy(Part::file));
        byFile.values().removeIf(each -> each.size() <= MAX_PIECES);
        Map<Long, byte[]> contents = byFile.isEmpty() ? Map.of() : contents();
        List<FolderRows.Write> writes = new ArrayList<>();
        byFile.forEach((file, pieces) -> {
            byte[] all = Objects.requireNonNull(contents.get(file));
            long end = pieces.stream()
                    .mapToLong(each -> each.position + each.data.capacity())
                    .max()
                    .orElseThrow();
            writes.add((updates, folder, number) -> new Pieces(folder).deleteContents(updates, file));
            writes.add(new FolderRows.Piece(
                    file, 0, ByteBuffer.wrap(Arrays.copyOf(all, (int) Math.min(all.length, end)))));
        });
        return writes;
    }

    private Map<Long, byte[]> contents() {
        Map<Long, byte[]> contents = new HashMap<>();
        for (FileRow each : files.values()) {
            if (each.size() <= MAX_FILE_BYTES) {
                contents.put(each.number(), new byte[(int) each.size()]);
            }
        }
        parts.sort(Comparator.comparingLong(Part::number));
        for (Part each : parts) {
            Pieces.lay(each.data.array(), each.position, Objects.requireNonNull(contents.get(each.file)));
        }
        return contents;
    }
}
