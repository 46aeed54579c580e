package dev.reknit.agent;

import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.security.ProtectionDomain;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Weaves a retransformed class before Mockito sees it, even if Mockito's agent has started first.
 *
 * <p>A retransformation passes the unwoven bytes through the agents in the order of their start. Mockito needs the
 * woven bytes: it expects the members of the loaded class, and a stub must replace a method together with its policies.
 * It adds its transformer at the first mock, so one that is added to its {@link Instrumentation} now runs before that.
 *
 * <p>Only the retransformations of classes that were woven at load time move there. Loading cannot, because an
 * {@code Instrumentation} does not see the classes that its own transformers load, as Mockito's does by reflection. Nor
 * can a class that another agent changes in between, since its members must keep their order.
 */
final class MockingOrder {
    /** The agents from which Mockito takes its instrumentation, in its order of preference. */
    private static final String[] AGENTS = {
        "org.mockito.internal.PremainAttach",
        "net.".concat("bytebuddy.agent.Installer") // Shade would relocate the whole name.
    };

    private final WeavingTransformer weaver;
    private final AppLoaders appLoaders;

    /** The hash of each class file that is being loaded, as it was at Mockito's position. */
    private final Map<String, Integer> hashes = new ConcurrentHashMap<>();

    private final Set<String> changedInBetween = ConcurrentHashMap.newKeySet();

    private MockingOrder(WeavingTransformer weaver, AppLoaders appLoaders) {
        this.weaver = weaver;
        this.appLoaders = appLoaders;
    }

    /** Registers the weaver, so that it gets each class file once. */
    static void register(WeavingTransformer weaver, AppLoaders appLoaders, Instrumentation jvm) {
        Instrumentation mockito = instrumentationOfMockito(jvm.getAllLoadedClasses());
        if (mockito == null) {
            jvm.addTransformer(weaver, true);
        } else {
            MockingOrder order = new MockingOrder(weaver, appLoaders);
            mockito.addTransformer(order.new Position(/* beforeMockito= */ true), true);
            jvm.addTransformer(order.new Position(/* beforeMockito= */ false), true);
        }
    }

    private static @Nullable Instrumentation instrumentationOfMockito(Class<?>[] loaded) {
        for (String agent : AGENTS) {
            for (Class<?> each : loaded) {
                try {
                    if (each.getName().equals(agent)
                            && each.getMethod("getInstrumentation").invoke(null) instanceof Instrumentation found
                            && found.isRetransformClassesSupported()) {
                        return found;
                    }
                } catch (ReflectiveOperationException | LinkageError unavailable) {
                    // The class is loaded, but was not started as an agent.
                }
            }
        }
        return null;
    }

    private final class Position implements ClassFileTransformer {
        private final boolean beforeMockito;

        Position(boolean beforeMockito) {
            this.beforeMockito = beforeMockito;
        }

        @Override
        @SuppressWarnings("NullAway") // null tells the JVM that the class is unchanged
        public byte @Nullable [] transform(
                @Nullable Module module,
                @Nullable ClassLoader loader,
                @Nullable String name,
                @Nullable Class<?> loaded,
                @Nullable ProtectionDomain domain,
                byte[] classFile) {
            boolean moves = false;
            if (name != null
                    && loader != null
                    && WeavingTransformer.isApplication(loader)
                    && !WeavingTransformer.isReknit(name)) {
                if (loaded == null) {
                    compare(name, Arrays.hashCode(classFile));
                } else {
                    moves = appLoaders.of(loader).isWovenAtLoad(name) && !changedInBetween.contains(name);
                }
            }
            return moves == beforeMockito ? weaver.transform(module, loader, name, loaded, domain, classFile) : null;
        }

        private void compare(String name, int hash) {
            Integer earlier = beforeMockito ? hashes.put(name, hash) : hashes.remove(name);
            if (!beforeMockito && earlier != null && earlier != hash) {
                changedInBetween.add(name);
            }
        }
    }
}
