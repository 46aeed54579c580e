package dev.reknit.runtime.lock;

import dev.reknit.runtime.internal.Locations;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Leases of the programs of one machine: each is a file that the operating system locks for a process. So it ends with the process, and not before, and
 * needs no renewal. The file has the last token, and who has it.
 *
 * @hidden Internal; not part of the API.
 */
public final class FolderLeaseStore implements LeaseStore {
    /** A system takes a process's lock away when the process closes the file in any place, so no file is opened twice. */
    private static final Set<Path> OPEN = new HashSet<>();

    private static final int LONGEST_NAME = 150;
    private static final String SUFFIX = ".lock";
    private static final Pattern HELD = Pattern.compile("([0-9]{1,18})\n(process ([0-9]{1,18}))\n");

    private final Path folder;
    private final Map<String, RandomAccessFile> held = new HashMap<>();

    FolderLeaseStore(Path folder) {
        this.folder = folder.toAbsolutePath().normalize();
    }

    @Override
    public Duration length() {
        return Duration.ZERO;
    }

    @Override
    public Answer take(String name) {
        return take(name, 0);
    }

    @Override
    public Answer take(String name, long above) {
        Path path = path(name);
        synchronized (OPEN) {
            if (!OPEN.add(path)) {
                return new Answer(0, "this program");
            }
            boolean taken = false;
            try {
                Answer answer = take(name, above, path);
                taken = answer.token() != 0;
                return answer;
            } catch (IOException e) {
                throw new IllegalStateException(
                        "the lock in " + path + " cannot be taken: " + e
                                + ". Give this user access to the folder, or set"
                                + " reknit.locks.folder to another one",
                        e);
            } finally {
                if (!taken) {
                    OPEN.remove(path);
                }
            }
        }
    }

    private Answer take(String name, long above, Path path) throws IOException {
        Files.createDirectories(folder);
        RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw");
        boolean taken = false;
        try {
            boolean isOwn = isLocked(file); // First, or another holder could come and go after the token was read.
            String[] before = read(file).split("\n", 2);
            if (!isOwn) {
                return new Answer(0, before.length < 2 ? "another process" : before[1].strip());
            }
            long last = before[0].isBlank() ? 0 : Long.parseLong(before[0]);
            long token = LeaseStore.nextToken(last, above, System.currentTimeMillis());
            file.seek(0);
            file.write((token + "\nprocess " + ProcessHandle.current().pid() + "\n").getBytes(StandardCharsets.UTF_8));
            file.setLength(file.getFilePointer());
            file.getFD().sync();
            held.put(name, file);
            taken = true;
            return new Answer(token, "this program");
        } finally {
            if (!taken) {
                file.close();
            }
        }
    }

    private static String read(RandomAccessFile file) throws IOException {
        byte[] text = new byte[(int) file.length()];
        file.readFully(text);
        return new String(text, StandardCharsets.UTF_8);
    }

    private static boolean isLocked(RandomAccessFile file) throws IOException {
        try {
            return file.getChannel().tryLock(Long.MAX_VALUE - 1, 1, false) != null;
        } catch (OverlappingFileLockException byAnotherClassLoader) {
            return false;
        }
    }

    private Path path(String name) {
        String encoded = URLEncoder.encode(name, StandardCharsets.UTF_8);
        String text = encoded.length() <= LONGEST_NAME
                ? encoded
                : encoded.substring(0, LONGEST_NAME) + "-" + Integer.toHexString(name.hashCode());
        return folder.resolve(text + SUFFIX);
    }

    @Override
    public boolean renew(String name, long token) {
        return true;
    }

    @Override
    public void release(String name, long token) {
        synchronized (OPEN) {
            RandomAccessFile file = held.remove(name);
            if (file != null) {
                OPEN.remove(path(name));
                try (file) {
                    file.seek(0);
                    file.setLength(read(file).indexOf('\n') + 1);
                } catch (IOException e) {
                    throw new IllegalStateException("the lock in " + path(name) + " cannot be given back: " + e, e);
                }
            }
        }
    }

    /** The leases in a folder that other processes have, by name, as the files say. Takes no lock, so it is in nobody's way. */
    public static Map<String, Answer> holders(Path folder) throws IOException {
        Map<String, Answer> found = new TreeMap<>();
        synchronized (OPEN) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(
                    Locations.path(folder).toAbsolutePath().normalize(), "*" + SUFFIX)) {
                for (Path each : files) {
                    Matcher text = HELD.matcher(
                            OPEN.contains(each) ? "" : Files.readString(each, StandardCharsets.ISO_8859_1));
                    if (text.matches()
                            && ProcessHandle.of(Long.parseLong(text.group(3))).isPresent()) {
                        found.put(name(each), new Answer(Long.parseLong(text.group(1)), text.group(2)));
                    }
                }
            }
        }
        return found;
    }

    private static String name(Path file) {
        String whole = "" + file.getFileName();
        String encoded = whole.substring(0, whole.length() - SUFFIX.length());
        return encoded.length() > LONGEST_NAME ? encoded : URLDecoder.decode(encoded, StandardCharsets.UTF_8);
    }

    /** Where programs of the same user find each other. */
    static Path usual() {
        return Path.of(System.getProperty("java.io.tmpdir"), "reknit-locks-" + System.getProperty("user.name"));
    }

    /** Leaves each lease to its holder, which cannot notice a loss and so must keep it until its call ends. */
    @Override
    public void close() {}
}
