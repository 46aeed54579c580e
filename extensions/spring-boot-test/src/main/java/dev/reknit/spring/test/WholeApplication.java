package dev.reknit.spring.test;

import dev.reknit.runtime.Environment;
import dev.reknit.spring.ReknitApplication;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/** Installs the environment of a test for all threads, and applies the application's settings to that environment. */
final class WholeApplication implements BeforeEachCallback, AfterEachCallback {
    private static final Namespace NAMESPACE = Namespace.create(WholeApplication.class);

    @Override
    public void beforeEach(ExtensionContext context) {
        Environment test = Environment.current();
        ReknitApplication application =
                SpringExtension.getApplicationContext(context).getBean(ReknitApplication.class);
        context.getStore(NAMESPACE).put(Bindings.class, new Bindings(application.configure(test), test.standIn()));
    }

    @Override
    public void afterEach(ExtensionContext context) {
        Bindings bound = context.getStore(NAMESPACE).remove(Bindings.class, Bindings.class);
        if (bound != null) {
            bound.threads().close();
            bound.settings().close();
        }
    }

    private record Bindings(Environment.Binding settings, Environment.Binding threads) {}
}
