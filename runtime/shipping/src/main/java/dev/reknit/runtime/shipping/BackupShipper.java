package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.ReadOnlyFolder;
import dev.reknit.runtime.store.SharedFiles;
import dev.reknit.runtime.store.StoreFiles;
import dev.reknit.runtime.store.internal.SmallFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Makes a site have what the folder of a store's backups has. That folder gets a file with a random id, so that a new
 * one, after a lost disk or a take-over, does not replace the backups that were shipped. For one thread.
 */
final class BackupShipper {
    static final String ID = "shipping-id";

    private final Path path;
    private final Folder folder;
    private final Site site;
    private final Tenure tenure;
    private final Runnable progress;
    private Map<String, Stamp> seen = Map.of();
    private Terms.@Nullable Term term;
    private @Nullable Upload upload;
    private @Nullable Manifest shipped;

    private record Stamp(long size, FileTime modified) {}

    BackupShipper(Path path, Site site, Tenure tenure, Runnable progress) {
        this.progress = progress;
        this.path = path;
        this.folder = new ReadOnlyFolder(path);
        this.site = site;
        this.tenure = tenure;
    }

    /** Whether a file is one of a folder of backups, or about to be. */
    static boolean isOurs(String name) {
        return name.startsWith(ID) || name.matches("\\d{20}\\.(?!log|snapshot)[\\w.]+");
    }

    /** Ships what is new. If backups are written or deleted meanwhile, the next call goes on. */
    void ship(Terms.Term own, long millis) throws IOException {
        if (upload == null || !own.equals(term)) {
            upload = new Upload(site, ObjectName.BACKUPS, own.token(), progress);
            term = own;
            shipped = null;
        }
        try {
            if (shipped != null && !Upload.sweep(site, shipped)) {
                upload.forgetMissing();
                shipped = null;
            }
            Map<String, Stamp> now = look();
            if ((shipped == null || !now.equals(seen))
                    && now.keySet().stream().anyMatch(each -> each.endsWith(".backup"))) {
                shipped = null;
                ship(upload, own, millis);
            }
        } catch (NoSuchFileException deletedMeanwhile) {
            shipped = null;
        }
    }

    private void ship(Upload to, Terms.Term own, long millis) throws IOException {
        checkIsSameFolder(to);
        Map<String, Stamp> now = look();
        to.distrust(name -> !Objects.equals(now.get(name), seen.get(name)));
        seen = now;
        List<StoreFiles.Part> parts = new ArrayList<>();
        now.forEach((name, stamp) -> parts.add(new StoreFiles.Part(name, stamp.size, stamp.size, 0)));
        SortedMap<String, ShippedFile> files = to.send(folder, parts);
        if (look().equals(now)) {
            Manifest index = to.index(0, millis, files);
            shipped = tenure.confirm(own) ? index : null;
        }
    }

    private void checkIsSameFolder(Upload to) throws IOException {
        to.forgetMissing();
        byte[] id = SharedFiles.read(path.resolve(ID));
        List<Extent> there = to.sent(ID).extents();
        if (!there.isEmpty() && (id == null || !there.get(0).matches(id))) {
            throw new IOException("it has those of another folder than " + path
                    + ". Go on with these (reknit standby --backups fetches them), or delete backups-* there");
        }
        if (id == null) {
            boolean unused =
                    new FolderSite(path).create(ID, (UUID.randomUUID() + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }

    private Map<String, Stamp> look() throws IOException {
        Map<String, Stamp> files = new TreeMap<>();
        for (String each : folder.list()) {
            if (isOurs(each) && !each.endsWith(SmallFiles.UNFINISHED)) {
                BasicFileAttributes file = Files.readAttributes(path.resolve(each), BasicFileAttributes.class);
                files.put(each, new Stamp(file.size(), file.lastModifiedTime()));
            }
        }
        return files;
    }
}
