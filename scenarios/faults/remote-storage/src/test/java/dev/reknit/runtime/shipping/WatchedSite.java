package dev.reknit.runtime.shipping;

import java.io.IOException;
import java.util.List;

/** A site that runs a task at one chosen moment: before an operation, or between a change and its response. */
final class WatchedSite implements Site {
    private final Site site;
    private int left = -1;
    private Worker.Job event;
    long bytesSent;

    /** Counts the creation of an object twice. */
    int requests;

    WatchedSite(Site site) {
        this.site = site;
    }

    void at(int moment, Worker.Job then) {
        left = moment;
        event = then;
    }

    /** Whether the moment has come. It does not come later. */
    boolean end() {
        boolean came = left < 0;
        left = -1;
        return came;
    }

    private synchronized void moment() throws IOException {
        requests++;
        if (left >= 0 && left-- == 0) {
            event.run();
        }
    }

    @Override
    public void prepare() throws IOException {
        site.prepare();
    }

    @Override
    public boolean create(String name, byte[] bytes) throws IOException {
        moment();
        bytesSent += bytes.length;
        boolean created = site.create(name, bytes);
        moment();
        return created;
    }

    @Override
    public void replace(String name, byte[] bytes) throws IOException {
        moment();
        site.replace(name, bytes);
    }

    @Override
    public byte[] read(String name) throws IOException {
        moment();
        return site.read(name);
    }

    @Override
    public List<String> list() throws IOException {
        moment();
        return site.list();
    }

    @Override
    public void delete(String name) throws IOException {
        moment();
        site.delete(name);
    }

    @Override
    public void close() {}
}
