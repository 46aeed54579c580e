package dev.reknit.runtime.state.codecs;

import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.state.CapturableTypes.Kind;
import dev.reknit.runtime.state.fields.Ephemerals;
import java.util.HashMap;
import java.util.Map;
import java.util.StringTokenizer;
import org.jspecify.annotations.Nullable;

/**
 * The rules for types whose fields are not inspected: those of the JDK, and a few common library types. Rules are keyed
 * by name, so that no class is loaded merely for being listed. A type is <i>shared</i> (a snapshot keeps only the
 * reference), <i>refused</i> (it cannot be copied), or <i>captured</i> by one of the {@link JdkCodecs}.
 */
public final class TypeRules {
    private static final Map<String, Rule> RULES = new HashMap<>();

    private static final Rule EPHEMERAL = new Rule(Kind.SHARED, Reach.ALL, "", null);
    private static final Rule UNLISTED_JDK_CLASS =
            new Rule(Kind.REFUSED, Reach.EXACT, "a JDK class whose state is inaccessible", null);

    /** The types to which a rule applies besides the named one, in increasing order. */
    public enum Reach {
        /** The rule applies to no other types. */
        EXACT,
        /** Subtypes in the JDK that have no rule of their own. */
        JDK,
        /** All subtypes, including the application's, whose fields are then not inspected. */
        ALL
    }

    /**
     * A rule.
     *
     * @param kind {@link Kind#UNKNOWN} for a class that has no state itself, but whose subclasses may
     * @param reason why the type is rejected; otherwise empty
     * @param family has the codec for its contents, if it is captured
     */
    public record Rule(
            Kind kind, Reach reach, String reason, @Nullable JdkCodecs family) {
        public @Nullable Codec<?, ?> codec() {
            return family == null ? null : family.codec();
        }
    }

    static {
        // Immutable.
        share(Reach.EXACT, """
            boolean byte char short int long float double
            java.lang.Boolean java.lang.Byte java.lang.Character java.lang.Short java.lang.Integer
            java.lang.Long java.lang.Float java.lang.Double java.lang.Void
            java.lang.String java.lang.Class java.lang.Module java.lang.Package java.lang.Runtime
            java.lang.StackTraceElement java.lang.invoke.MethodType
            java.math.BigDecimal java.math.BigInteger java.math.MathContext
            java.util.UUID java.util.Locale java.util.Currency java.util.OptionalInt java.util.OptionalLong
            java.util.OptionalDouble java.util.Base64$Encoder java.util.Base64$Decoder java.util.HexFormat
            java.util.regex.Pattern java.net.URI java.net.URL java.net.InetSocketAddress java.io.File
            java.nio.file.attribute.FileTime
            """);
        share(Reach.ALL, """
            java.lang.invoke.MethodHandle java.lang.invoke.VarHandle java.net.InetAddress
            java.nio.charset.Charset java.security.Provider javax.net.ssl.SSLContext
            """);
        share(Reach.JDK, """
            java.lang.Throwable java.lang.reflect.AnnotatedElement java.lang.reflect.Type
            java.util.Comparator java.util.TimeZone java.util.ResourceBundle java.nio.file.Path
            java.nio.file.FileSystem java.nio.file.FileStore java.security.Key java.security.cert.Certificate
            java.lang.ProcessHandle java.net.http.HttpRequest
            """);
        // Not part of the state: a thread releases its own locks, and services are not rolled back.
        share(Reach.ALL, """
            java.util.concurrent.locks.Lock java.util.concurrent.locks.ReadWriteLock
            java.util.concurrent.locks.Condition java.util.concurrent.locks.StampedLock
            java.util.concurrent.locks.AbstractOwnableSynchronizer java.util.concurrent.Semaphore
            java.util.concurrent.ExecutorService java.lang.ThreadLocal java.lang.ClassLoader
            java.lang.ref.Reference java.lang.ref.ReferenceQueue java.lang.ref.Cleaner
            java.lang.reflect.Proxy java.net.http.HttpClient javax.sql.DataSource
            java.util.logging.Logger java.lang.System$Logger org.slf4j.Logger org.slf4j.Marker
            org.apache.logging.log4j.Logger org.apache.commons.logging.Log org.jboss.logging.Logger
            org.springframework.beans.factory.BeanFactory org.springframework.beans.factory.ObjectProvider
            org.mockito.invocation.MockHandler
            """);
        share(Reach.JDK, """
            java.util.concurrent.Executor java.util.concurrent.ThreadFactory
            java.util.concurrent.atomic.AtomicIntegerFieldUpdater
            java.util.concurrent.atomic.AtomicLongFieldUpdater
            java.util.concurrent.atomic.AtomicReferenceFieldUpdater
            """);
        // Classes that have no state of their own.
        add(new Rule(Kind.UNKNOWN, Reach.EXACT, "", null), """
            java.lang.Object java.lang.Number java.lang.Record java.lang.Enum java.util.AbstractCollection java.util.AbstractList
            java.util.AbstractSequentialList java.util.AbstractSet java.util.AbstractQueue java.util.AbstractMap
            java.util.EventObject java.util.Dictionary java.time.Clock java.time.ZoneId
            java.time.chrono.AbstractChronology java.nio.file.spi.FileSystemProvider
            java.nio.file.attribute.UserPrincipalLookupService
            """);
    }

    static {
        refuse(Reach.ALL, "which is running code and cannot be rolled back", """
            java.lang.Thread java.lang.ThreadGroup java.lang.Process java.util.Timer java.util.TimerTask
            """);
        refuse(Reach.ALL, "whose progress other threads have seen", """
            java.util.concurrent.CountDownLatch java.util.concurrent.CyclicBarrier java.util.concurrent.Phaser
            java.util.concurrent.Exchanger java.util.concurrent.CompletableFuture
            java.util.concurrent.FutureTask java.util.concurrent.ForkJoinTask
            """);
        refuse(Reach.ALL, "which has a position in data that cannot be read twice", """
            java.io.InputStream java.io.OutputStream java.io.Reader java.io.Writer java.io.RandomAccessFile
            java.io.FileDescriptor java.util.Scanner java.util.StringTokenizer java.util.zip.ZipFile
            java.util.regex.Matcher java.util.stream.BaseStream java.util.ServiceLoader
            """);
        refuse(Reach.JDK, "which has a position that cannot be set", """
            java.util.Iterator java.util.Enumeration java.util.Spliterator java.util.random.RandomGenerator
            """);
        refuse(Reach.ALL, "whose sequence cannot be rewound", "java.util.SplittableRandom");
        refuse(Reach.ALL, "which holds an external resource", """
            java.net.Socket java.net.ServerSocket java.net.DatagramSocket java.net.URLConnection
            java.net.http.WebSocket java.nio.channels.Channel java.nio.channels.Selector
            java.nio.channels.FileLock java.nio.file.WatchService
            java.sql.Connection java.sql.Statement java.sql.ResultSet
            """);
        refuse(Reach.ALL, "whose intermediate state cannot be read", """
            java.security.MessageDigest java.security.Signature javax.crypto.Cipher javax.crypto.Mac
            java.util.zip.Deflater java.util.zip.Inflater java.util.StringJoiner java.util.Formatter
            java.util.concurrent.atomic.LongAccumulator java.util.concurrent.atomic.DoubleAccumulator
            java.text.Format java.text.BreakIterator
            """);
        for (JdkCodecs each : JdkCodecs.values()) {
            add(new Rule(Kind.CAPTURED, each.reach(), "", each), each.names());
        }
    }

    private TypeRules() {}

    private static void share(Reach reach, String names) {
        add(new Rule(Kind.SHARED, reach, "", null), names);
    }

    private static void refuse(Reach reach, String reason, String names) {
        add(new Rule(Kind.REFUSED, reach, reason, null), names);
    }

    private static void add(Rule rule, String names) {
        for (StringTokenizer each = new StringTokenizer(names); each.hasMoreTokens(); ) {
            RULES.put(each.nextToken(), rule);
        }
    }

    /** All rules; for tests. */
    public static Map<String, Rule> all() {
        return Map.copyOf(RULES);
    }

    /** Returns the rule for the class with the given name, or null if there is none. */
    public static @Nullable Rule named(String name) {
        Rule rule = RULES.get(name);
        if (rule != null) {
            return rule;
        }
        // All of java.time is immutable, except this builder. The rule of UUID stands for any immutable class.
        return name.startsWith("java.time.") && !name.equals("java.time.format.DateTimeFormatterBuilder")
                ? RULES.get("java.util.UUID")
                : null;
    }

    /** Returns the rule for instances of a class, or null if their fields are to be inspected. */
    public static @Nullable Rule find(Class<?> type) {
        if (isJdk(type)) {
            Rule rule = named(type.getName());
            if (rule == null) {
                rule = inherited(type, Reach.JDK);
            }
            return rule != null ? rule : UNLISTED_JDK_CLASS;
        }
        if (Ephemerals.includes(type)) {
            return EPHEMERAL;
        }
        // Outside the JDK only the rules for all subtypes apply, even to a class that a rule names.
        Rule rule = inherited(type, Reach.ALL);
        // A codec covers only what the class inherits, such as a collection's elements, so its fields are inspected.
        return rule != null && rule.kind() == Kind.CAPTURED ? null : rule;
    }

    /** Returns the first rule of at least this reach for a class or its superclasses, or else for their interfaces. */
    private static @Nullable Rule inherited(Class<?> type, Reach minimumReach) {
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            Rule rule = RULES.get(each.getName());
            if (rule != null && rule.reach().compareTo(minimumReach) >= 0) {
                return rule;
            }
        }
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            for (Class<?> implemented : each.getInterfaces()) {
                Rule rule = inherited(implemented, minimumReach);
                if (rule != null) {
                    return rule;
                }
            }
        }
        return null;
    }

    /** Returns whether a class belongs to the JDK, whose modules are closed to reflection. */
    public static boolean isJdk(Class<?> type) {
        ClassLoader loader = type.getClassLoader();
        return (loader == null || loader == ClassLoader.getPlatformClassLoader())
                && type.getModule().isNamed();
    }

    /** Returns the fields of a class and its superclasses, except those that the JDK declares. */
    public static ClassFields fieldsOutsideJdk(Class<?> type) {
        return ClassFields.of(type, each -> !isJdk(each));
    }
}
