package dev.reknit.runtime.shipping;

import dev.reknit.runtime.internal.FileOperations;
import dev.reknit.runtime.store.SharedFiles;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A site in a folder, on another disk or a mount. */
record FolderSite(Path folder) implements Site {
    @Override
    public void prepare() throws IOException {
        SharedFiles.createFolder(folder);
    }

    @Override
    public boolean create(String name, byte[] bytes) throws IOException {
        Path unfinished = folder.resolve(Site.unfinished(name));
        try {
            SharedFiles.create(unfinished, bytes);
            publish(unfinished, folder.resolve(name));
        } catch (FileAlreadyExistsException taken) {
            return false;
        } catch (NoSuchFileException e) {
            throw Files.isDirectory(folder) ? e : Site.folderIsGone(e);
        } finally {
            FileOperations.deleteIfExists(unfinished);
        }
        SharedFiles.sync(folder);
        return true;
    }

    /**
     * Gives a finished file its final name. Uses a hard link, because a rename would replace a file that another
     * process has just published under the same name.
     */
    private static void publish(Path unfinished, Path file) throws IOException {
        try {
            Files.createLink(file, unfinished);
        } catch (FileAlreadyExistsException | NoSuchFileException e) {
            throw e;
        } catch (FileSystemException | UnsupportedOperationException e) {
            throw new IOException(e.getMessage() + "; the file system has to have hard links", e);
        }
    }

    @Override
    public void replace(String name, byte[] bytes) throws IOException {
        Path unfinished = folder.resolve(Site.unfinished(name));
        try {
            SharedFiles.create(unfinished, bytes);
            FileOperations.rename(unfinished, folder.resolve(name));
        } finally {
            FileOperations.deleteIfExists(unfinished);
        }
        SharedFiles.sync(folder);
    }

    @Override
    public byte @Nullable [] read(String name) throws IOException {
        // Opening the folder makes an NFS client revalidate with the server, instead of using a cached "no such file".
        try (var fresh = Files.newDirectoryStream(folder)) {
            return SharedFiles.read(folder.resolve(name));
        } catch (NoSuchFileException none) {
            return null;
        }
    }

    @Override
    public List<String> list() throws IOException {
        return SharedFiles.list(folder);
    }

    @Override
    public void delete(String name) throws IOException {
        FileOperations.deleteIfExists(folder.resolve(name));
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return folder.toString();
    }
}
