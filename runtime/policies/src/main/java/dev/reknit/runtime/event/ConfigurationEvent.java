package dev.reknit.runtime.event;

import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Events about the configuration. {@link Event.PlanRejected} reports settings that are invalid for a method. */
public sealed interface ConfigurationEvent extends Event {
    /**
     * The configuration has changed.
     *
     * @param keys the keys whose values changed, were added or removed
     */
    record Changed(Set<String> keys) implements ConfigurationEvent {
        @Override
        public @Nullable ClassLoader loader() {
            return null;
        }

        @Override
        public Kind kind() {
            return Kind.CONFIGURATION_CHANGED;
        }

        @Override
        public void fields(Fields to) {
            to.put("keys", String.join(" ", keys));
        }
    }

    /**
     * A configuration file could not be read or parsed. If it is the file in the working directory, its previous values
     * remain in effect.
     *
     * @param reason why the file could not be read or parsed
     */
    record Unreadable(String file, String reason) implements ConfigurationEvent {
        @Override
        public @Nullable ClassLoader loader() {
            return null;
        }

        @Override
        public Kind kind() {
            return Kind.CONFIGURATION_UNREADABLE;
        }

        @Override
        public void fields(Fields to) {
            to.put("file", file);
            to.put("reason", reason);
        }
    }

    /**
     * The encoding of a configuration file had to be guessed, which affects its values.
     *
     * @param reason the assumed encoding, and the affected settings
     */
    record Doubtful(String file, String reason) implements ConfigurationEvent {
        /** Publishes a {@code Doubtful} event, unless {@code reason} is empty. */
        public static void tell(String file, String reason, Consumer<? super ConfigurationEvent> events) {
            if (!reason.isEmpty()) {
                events.accept(new Doubtful(file, reason));
            }
        }

        @Override
        public @Nullable ClassLoader loader() {
            return null;
        }

        @Override
        public Kind kind() {
            return Kind.CONFIGURATION_DOUBTFUL;
        }

        @Override
        public void fields(Fields to) {
            to.put("file", file);
            to.put("reason", reason);
        }
    }

    /**
     * A configuration key is set but has no effect.
     *
     * @param loader the class loader that was searched for the class named in the key
     * @param reason the key, its value, where it was set, why it has no effect, and what may have been meant
     */
    record Unmatched(@Nullable ClassLoader loader, String reason) implements ConfigurationEvent {
        @Override
        public Kind kind() {
            return Kind.CONFIGURATION_UNMATCHED;
        }

        @Override
        public void fields(Fields to) {
            to.put("reason", reason);
        }
    }
}
