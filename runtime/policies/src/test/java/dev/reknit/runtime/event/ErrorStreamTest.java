package dev.reknit.runtime.event;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The log on stderr limits each event code separately, and retains no class loader. */
@Timeout(60)
class ErrorStreamTest {
    /** A class of an application. */
    static final class Ours {}

    /** An application that is reloaded. */
    private static final class Application extends ClassLoader {
        Class<?> ours() throws IOException {
            String name = Ours.class.getName();
            try (InputStream in = ErrorStreamTest.class.getResourceAsStream("/" + name.replace('.', '/') + ".class")) {
                byte[] classFile = in.readAllBytes();
                return defineClass(name, classFile, 0, classFile.length);
            }
        }
    }

    private static WeakReference<Application> spokenOf(ReferenceQueue<Application> gone) throws IOException {
        Application application = new Application();
        Site site = new Site(application.ours(), "fetch()");
        ErrorStream.INSTANCE.on(new Event.GaveUp(site, 1, "no attempt left", null));
        return new WeakReference<>(application, gone);
    }

    @Test
    void floodOfOneCode_hidesNoOtherCode() {
        List<Event> printed = new ArrayList<>();
        ErrorStream stream = new ErrorStream(printed::add);
        for (int i = 0; i < 1_100; i++) {
            stream.on(StoreCode.OUTBOX_NOT_DRAINED.at("/data", "cart " + i, "mail", 1));
        }
        Event failed = StoreCode.BACKUP_FAILED.at("/data", "default", "/mnt/b", new IOException());
        stream.on(failed);
        stream.on(failed);
        assertThat(printed).hasSize(1_001).endsWith(failed);
    }

    @Test
    void applicationNamedInAnEvent_canBeCollected() throws Exception {
        ReferenceQueue<Application> gone = new ReferenceQueue<>();
        WeakReference<Application> application = spokenOf(gone);
        while (gone.remove(50) == null) {
            System.gc();
        }
        assertThat(application.get()).isNull();
    }
}
