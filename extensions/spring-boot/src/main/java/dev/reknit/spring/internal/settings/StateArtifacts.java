package dev.reknit.spring.internal.settings;

import dev.reknit.Atomic;
import dev.reknit.BackedUp;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Replicated;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.core.type.classreading.SimpleMetadataReaderFactory;
import org.springframework.util.ClassUtils;

/** The jars of state, stores and backups, which an application that only guards calls may exclude. */
public final class StateArtifacts {
    public static final boolean HAS_STORES = isPresent("store.Stores");

    // A class of each artifact, in the package after which the artifact is named.
    private static final String STATE = "state.CheckpointGate";
    private static final String BACKUP = "backup.BackupRepository";
    private static final String DURABLE = "durable.Checkpoints";

    private StateArtifacts() {}

    /**
     * Checks the beans and the application's packages. Reads class files, because a woven class cannot be linked.
     *
     * @throws IllegalStateException if one has an annotation whose artifact is missing
     */
    public static void check(ConfigurableApplicationContext context) {
        if (isPresent(DURABLE)) {
            return;
        }
        ApplicationClasses classes = new ApplicationClasses(context);
        Stream.concat(classes.ofBeans().stream(), classes.scanned().stream()).forEach(type -> {
            try {
                check(new SimpleMetadataReaderFactory(type.getClassLoader())
                        .getMetadataReader(type.getName())
                        .getAnnotationMetadata());
            } catch (IOException generated) {
                // A class without a class file is never woven.
            }
        });
    }

    private static void check(AnnotationMetadata type) {
        for (Class<?> each :
                List.of(Replicated.class, Atomic.class, Journaled.class, Checkpointed.class, BackedUp.class)) {
            boolean onClass = type.isAnnotated(each.getName());
            String needed = each == BackedUp.class ? BACKUP : each == Checkpointed.class && !onClass ? STATE : DURABLE;
            if ((onClass || type.hasAnnotatedMethods(each.getName())) && !isPresent(needed)) {
                throw new IllegalStateException("@" + each.getSimpleName() + " in " + type.getClassName()
                        + " needs dev.reknit:reknit-" + ClassUtils.getPackageName(needed)
                        + ". Add it to the dependencies, or remove the starter's exclusions");
            }
        }
    }

    private static boolean isPresent(String name) {
        return ClassUtils.isPresent("dev.reknit.runtime." + name, StateArtifacts.class.getClassLoader());
    }
}
