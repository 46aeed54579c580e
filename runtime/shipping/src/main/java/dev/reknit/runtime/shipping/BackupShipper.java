package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.BackupFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.ReadOnlyFolder;
import dev.reknit.runtime.store.StoreFiles;
import dev.reknit.runtime.store.internal.CopyAudit;
import dev.reknit.runtime.store.internal.History;
import dev.reknit.runtime.store.internal.SmallFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Ships the local repository of a store's backups. Each repository has a file with a random id, and its own name prefix
 * (cargo) at the site. A new repository, after a lost disk or a takeover, is therefore shipped beside the earlier ones.
 * Not thread-safe.
 *
 * <p>Backups may be written or deleted during a shipment. A {@link NoSuchFileException} signals any such change, and
 * abandons the shipment. The <i>term</i>, the period in which this primary may write to the site, is confirmed three
 * times: before the uploads, before the index of the files makes them visible, and afterwards.
 */
final class BackupShipper {
    /** The name of the file that holds the id of a repository. */
    static final String ID = "shipping-id";

    private static final int HEARTBEATS_PER_SWEEP = 10;

    /** The local repository, which {@link #folder} reads. */
    private final Path path;

    private final Folder folder;
    private final Folder storeFolder;
    private final Site site;
    private final ShippingGrant grant;
    private final ShippingSettings settings;
    private final ShippingListener listener;
    private Sweeper sweeper;
    /** The local files at the start of the last shipment. */
    private Map<String, Stamp> localStamps = Map.of();

    /** The term for which {@link #upload} was created. */
    private Terms.@Nullable Term term;
    /** The content of the repository's id file. {@link #upload} is replaced when it or the term changes. */
    private byte[] id = {};

    private @Nullable Upload upload;
    /** The generation that the site is confirmed to have; null if the next call must ship again. */
    private Upload.@Nullable Generation shipped;

    private long sweptMillis;
    private volatile @Nullable Instant newest;

    private record Stamp(long size, FileTime modified) {}

    BackupShipper(
            Path path,
            Folder storeFolder,
            Site site,
            ShippingGrant grant,
            ShippingSettings settings,
            ShippingListener listener) {
        this.path = path;
        this.folder = new ReadOnlyFolder(path);
        this.storeFolder = storeFolder;
        this.site = site;
        this.grant = grant;
        this.settings = settings;
        this.listener = listener;
        sweeper = new Sweeper(site, settings.grace(), listener);
    }

    /**
     * Returns whether a file belongs to a backup repository, or is a temporary file that is about to become part of
     * one.
     */
    static boolean isOurs(String name) {
        return name.startsWith(ID) || BackupFile.isStored(name.replaceFirst("\\.tmp$", ""));
    }

    /** Returns the names of the repositories at a site. */
    static List<String> cargoes(Site site) throws IOException {
        return ObjectName.parse(site.list())
                .filter(ObjectName::isIndex)
                .map(ObjectName::cargo)
                .filter(each -> each.startsWith(ObjectName.BACKUPS))
                .distinct()
                .toList();
    }

    /** Chooses a repository by its name, or for an empty name the one that was shipped last. */
    static Download choose(Site site, String name) throws IOException {
        List<String> all = cargoes(site);
        if (name.isEmpty()) {
            return new Download(site, shippedLast(site, all));
        }
        if (!all.contains(name)) {
            throw new IOException("no repository " + name + " was shipped there; there are: " + all);
        }
        return new Download(site, name);
    }

    private static String shippedLast(Site site, List<String> cargoes) throws IOException {
        if (cargoes.isEmpty()) {
            return ObjectName.BACKUPS;
        }
        String chosen = cargoes.get(0);
        if (cargoes.size() == 1) {
            return chosen;
        }
        long millis = 0;
        for (String each : cargoes) {
            Manifest latest = new Download(site, each).latest();
            if (latest != null && latest.millis() >= millis) {
                millis = latest.millis();
                chosen = each;
            }
        }
        return chosen;
    }

    /** Returns whether the id file of a shipped repository has the given content. */
    static boolean hasId(Manifest manifest, byte[] id) {
        return manifest.files().getOrDefault(ID, ShippedFile.EMPTY).extents().stream()
                .anyMatch(each -> each.matches(id));
    }

    /**
     * Returns the completion time of the store's newest complete backup that this run has seen at the site; null if
     * there is none.
     */
    @Nullable
    Instant newest() {
        return newest;
    }

    /** Ships the changes. If backups are written or deleted meanwhile, the next call continues. */
    void ship(Terms.Term currentTerm, long millis) throws IOException {
        try {
            Map<String, Stamp> stamps = scan();
            boolean isOutdated = shipped == null || !currentTerm.equals(term) || !stamps.equals(localStamps);
            if (isOutdated && !BackupFile.BACKUP.in(folder).isEmpty()) {
                send(currentTerm, millis);
            }
            if (shipped != null && upload != null && isSweepDue(millis)) {
                Set<String> lost = sweeper.sweep(shipped, millis);
                sweptMillis = millis;
                if (!lost.isEmpty()) {
                    upload.markLost(lost);
                    send(currentTerm, millis);
                }
            }
        } catch (NoSuchFileException changedMeanwhile) {
            shipped = null;
        }
    }

    private boolean isSweepDue(long millis) {
        return millis - sweptMillis
                >= HEARTBEATS_PER_SWEEP * settings.heartbeat(site).toMillis();
    }

    /** Uploads the changed files, audits the local repository, and writes a new index. */
    private void send(Terms.Term currentTerm, long millis) throws IOException {
        shipped = null;
        confirm(currentTerm);
        Upload currentUpload = ensureUpload(currentTerm);
        Map<String, Stamp> stamps = scan();
        // Verify again the files that have changed, and those that a failed shipment has not delivered.
        currentUpload.distrust(name -> !Objects.equals(stamps.get(name), localStamps.get(name)));
        currentUpload.distrustUnsent();
        localStamps = stamps;
        List<StoreFiles.Part> local = new ArrayList<>();
        stamps.forEach((name, stamp) ->
                local.add(new StoreFiles.Part(name, stamp.size, /* end= */ stamp.size, /* next= */ 0)));
        List<StoreFiles.Part> parts;
        CopyAudit.Repository audit;
        try {
            parts = currentUpload.verify(local);
            audit = CopyAudit.all().stream()
                    .map(each -> each.repository(folder, storeFolder, settings.keys()))
                    .findFirst()
                    .orElse(new CopyAudit.Repository(List.of(), null));
        } finally {
            // Check for changes even on failure, so that a concurrent deletion is not mistaken for damage.
            checkUnchanged(stamps);
        }
        if (!audit.damage().isEmpty()) {
            // Lost files cannot be distinguished from deleted files, so the site keeps all missing files until the
            // local repository is intact again.
            listener.localDamage(audit.damage().get(0));
            currentUpload.names().stream()
                    .filter(each -> !stamps.containsKey(each))
                    .map(currentUpload::retained)
                    .forEach(parts::add);
        }
        Upload.Generation generation = currentUpload.index(
                /* position= */ 0, millis, parts, () -> {
                    checkUnchanged(stamps);
                    confirm(currentTerm);
                });
        confirm(currentTerm); // The shipment counts only if no takeover has begun before it was written.
        shipped = generation;
        sweptMillis = 0; // Makes a sweep due.
        newest = audit.newest() == null ? newest : audit.newest();
    }

    /** Throws unless the site confirms the term. */
    private void confirm(Terms.Term currentTerm) throws IOException {
        if (!grant.confirm(currentTerm)) {
            throw new IOException(ShippingGrant.GONE);
        }
    }

    /** Throws a {@link NoSuchFileException} if a local file has changed; see the class comment. */
    private void checkUnchanged(Map<String, Stamp> before) throws IOException {
        if (!scan().equals(before)) {
            throw new NoSuchFileException(path.toString(), null, "it has changed");
        }
    }

    /** Returns the upload for the current term and repository, and first gives a new repository its id. */
    private Upload ensureUpload(Terms.Term currentTerm) throws IOException {
        if (Files.notExists(path.resolve(ID))) {
            new FolderSite(path).create(ID, (UUID.randomUUID() + "\n").getBytes(StandardCharsets.UTF_8));
        }
        byte[] current = Files.readAllBytes(path.resolve(ID));
        if (upload == null || !currentTerm.equals(term) || !Arrays.equals(current, id)) {
            upload = new Upload(site, folder, cargoOf(current), currentTerm.token(), History.ORIGINAL, listener);
            sweeper = new Sweeper(site, settings.grace(), listener);
            term = currentTerm;
            id = current;
        }
        return upload;
    }

    /**
     * Returns the cargo name of a repository. A site written before multiple repositories were supported stores its
     * only repository under the name without a suffix, so that repository keeps this name.
     */
    private String cargoOf(byte[] repositoryId) throws IOException {
        Manifest unsuffixed = new Download(site, ObjectName.BACKUPS).latestIfWhole(listener::siteDamage);
        return unsuffixed != null && hasId(unsuffixed, repositoryId)
                ? ObjectName.BACKUPS
                : ObjectName.BACKUPS + "_" + HexFormat.of().toHexDigits((int) Extent.hash(repositoryId));
    }

    private Map<String, Stamp> scan() throws IOException {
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
