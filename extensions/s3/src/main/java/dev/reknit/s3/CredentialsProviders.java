package dev.reknit.s3;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;

/** Instantiates the credentials provider that an address names. */
final class CredentialsProviders {
    private CredentialsProviders() {}

    /** Accepts {@code default} for the SDK's chain, or a class with a static {@code create()} or a constructor. */
    static AwsCredentialsProvider named(String name) {
        if (name.equals("default")) {
            return DefaultCredentialsProvider.builder().build();
        }
        try {
            Class<? extends AwsCredentialsProvider> type = load(name).asSubclass(AwsCredentialsProvider.class);
            for (Method each : type.getMethods()) {
                if (each.getName().equals("create")
                        && each.getParameterCount() == 0
                        && Modifier.isStatic(each.getModifiers())) {
                    return (AwsCredentialsProvider) each.invoke(null);
                }
            }
            return type.getConstructor().newInstance();
        } catch (ReflectiveOperationException | ClassCastException e) {
            // The message omits the value, which may be a secret that was put into the wrong parameter.
            throw new IllegalArgumentException(
                    S3Site.PROVIDER + " cannot be instantiated: " + e.getClass().getSimpleName()
                            + "; allowed: default, or the full name of a public AwsCredentialsProvider with a static create() or a constructor without parameters",
                    e.getCause());
        }
    }

    private static Class<?> load(String name) throws ClassNotFoundException {
        try {
            return Class.forName(name, false, Thread.currentThread().getContextClassLoader());
        } catch (ClassNotFoundException e) {
            return Class.forName(name, false, CredentialsProviders.class.getClassLoader());
        }
    }
}
