package dev.reknit.runtime.search;

import dev.reknit.runtime.client.Idempotency;
import dev.reknit.runtime.client.RequestMethods;
import dev.reknit.runtime.internal.ClassCache;
import dev.reknit.runtime.internal.ClassCode;
import dev.reknit.runtime.internal.ClassCode.Kind;
import dev.reknit.runtime.internal.ClassCode.Use;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the code of a method, and of the application methods that it calls, shows about their requests. A timeout does
 * not show the HTTP method, nor do many exceptions, so the code is the only evidence. Calls whose target is not known
 * make the result {@link Idempotency#UNKNOWN}. Class files are read when a policy first needs the answer, and the
 * answer is cached. Immutable.
 *
 * @param idempotency what the code shows about its requests
 * @param callbacks the abstract and overridable methods that the code calls, whose implementation an object may
 *     {@linkplain #with supply}
 * @param staticFields the static fields that the code reads, which may hold clients
 * @param configuresClient whether the code sets how a client follows redirects
 */
record ReachedCode(
        Idempotency idempotency, List<Method> callbacks, List<Field> staticFields, boolean configuresClient) {
    /** Code that cannot be read. */
    static final ReachedCode UNKNOWN = new ReachedCode(Idempotency.UNKNOWN, List.of(), List.of(), false);

    /**
     * The maximum number of methods to examine, which bounds the delay of the first retry. Code beyond this limit
     * counts as unknown.
     */
    private static final int MAX_METHODS = 500;

    /** Matches the names of anonymous classes, and of the Kotlin lambdas that are compiled to classes. */
    private static final Pattern ANONYMOUS = Pattern.compile(".*\\$\\d+");

    /** Matches, as {@code class#method}, the calls that may run work on another thread. */
    private static final Pattern OTHER_THREAD = Pattern.compile("java\\.lang\\.Thread#(<init>|start\\w*|of\\w+)|"
            + "java\\.util\\.concurrent\\.\\w+#(\\w*Async|then\\w+|submit|execute|invoke\\w+|schedule\\w*|fork)|"
            + "java\\.util\\.[\\w.]+#parallel\\w*|reactor\\.core\\..*|.*Executor#(execute|submit\\w*)");

    private static final Pattern FUNCTION = Pattern.compile(
            "java\\.util\\.function\\.\\w+|java\\.util\\.concurrent\\.Callable|java\\.lang\\.Runnable|kotlin\\.jvm\\.functions\\.\\w+");

    private static final ClassValue<Known> KNOWN = new ClassCache<>() {
        @Override
        protected Known computeValue(Class<?> type) {
            return new Known(new ConcurrentHashMap<>(), new ConcurrentHashMap<>(), new ConcurrentHashMap<>());
        }
    };

    /**
     * The cached results for one class: for the methods that it declares, and for the methods that its objects
     * implement. {@code elsewhere} holds the results of {@link #nonIdempotentElsewhere}.
     */
    private record Known(
            Map<Method, ReachedCode> declared, Map<Method, ReachedCode> implemented, Map<Method, String> elsewhere) {}

    /** Examines the code of a method. */
    static ReachedCode of(Method method, Declarations declarations) {
        return KNOWN.get(method.getDeclaringClass()).declared.computeIfAbsent(method, any -> {
            Walk walk = new Walk(method.getDeclaringClass(), declarations);
            walk.begin(method);
            return walk.finish();
        });
    }

    /** Examines the code by which an object, which may be a lambda, implements the method of an interface. */
    static ReachedCode of(Object target, Method method, Declarations declarations) {
        Class<?> type = target.getClass();
        if (Proxy.isProxyClass(type)) {
            return UNKNOWN;
        }
        return KNOWN.get(type).implemented.computeIfAbsent(method, any -> {
            try {
                return type.isHidden() && isAbstract(method)
                        ? ofLambda(type, declarations)
                        : of(resolve(type, method.getName(), descriptor(method)), declarations);
            } catch (NoSuchMethodException | LinkageError unreadable) {
                return UNKNOWN;
            }
        });
    }

    /**
     * Examines the code of a lambda. A lambda's class does not name its implementation method. The candidates are
     * therefore all lambdas of the enclosing class with the same interface and captured types, and their results must
     * agree.
     */
    private static ReachedCode ofLambda(Class<?> lambda, Declarations declarations) {
        try {
            Class<?> host = Class.forName(lambda.getName().split("\\$\\$Lambda", 2)[0], false, lambda.getClassLoader());
            List<Class<?>> captured = Arrays.stream(lambda.getDeclaredFields())
                    .filter(each -> !Modifier.isStatic(each.getModifiers()))
                    .<Class<?>>map(Field::getType)
                    .toList();
            String factory =
                    MethodType.methodType(lambda.getInterfaces()[0], captured).toMethodDescriptorString();
            return ClassCode.of(host).values().stream()
                    .flatMap(List::stream)
                    .filter(each -> each.factory().equals(factory))
                    .map(each -> {
                        Walk walk = new Walk(host, declarations);
                        walk.pending.add(each);
                        return walk.finish();
                    })
                    .reduce((one, other) -> one.join(
                            other, one.idempotency == other.idempotency ? one.idempotency : Idempotency.UNKNOWN))
                    .orElse(UNKNOWN);
        } catch (IOException | ClassNotFoundException | LinkageError unreadable) {
            return UNKNOWN;
        }
    }

    /**
     * Adds the code with which the given objects implement the callbacks. An abstract callback that none of the objects
     * implements may send any request.
     */
    ReachedCode with(List<@Nullable Object> objects, Declarations declarations) {
        ReachedCode all = this;
        for (Method callback : callbacks) {
            List<ReachedCode> given = objects.stream()
                    .filter(callback.getDeclaringClass()::isInstance)
                    .map(each -> of(each, callback, declarations).with(List.of(), declarations))
                    .toList();
            for (ReachedCode each : given.isEmpty() && isAbstract(callback) ? List.of(UNKNOWN) : given) {
                all = all.join(each, all.idempotency.and(each.idempotency));
            }
        }
        return all;
    }

    private static boolean isAbstract(Method method) {
        return Modifier.isAbstract(method.getModifiers());
    }

    private ReachedCode join(ReachedCode other, Idempotency joint) {
        return new ReachedCode(
                joint,
                Stream.concat(callbacks.stream(), other.callbacks.stream())
                        .distinct()
                        .toList(),
                Stream.concat(staticFields.stream(), other.staticFields.stream())
                        .distinct()
                        .toList(),
                configuresClient || other.configuresClient);
    }

    /**
     * Finds a method that is declared not idempotent, and that the given method may call on a thread unknown to Reknit.
     * Such a call is made from a lambda or task that the given method, or a method that it calls, passes to an
     * executor, a stage or a publisher.
     *
     * @param lazy whether the method returns a publisher, so that even its direct calls may do their work elsewhere
     * @return the name of the called method; empty if there is none
     */
    static String nonIdempotentElsewhere(Method method, boolean lazy, Declarations declarations) {
        Map<Method, String> known = KNOWN.get(method.getDeclaringClass()).elsewhere;
        String found = known.get(method);
        if (found != null) {
            return found; // Without allocating the lambda below, since every failed attempt asks.
        }
        return known.computeIfAbsent(method, any -> {
            Walk walk = new Walk(method.getDeclaringClass(), declarations);
            walk.begin(method);
            List<Use> own = tasks(walk.pending);
            walk.skipBody(method.getName());
            walk.visitAll();
            if (lazy) {
                return walk.nonIdempotent;
            }
            if (!walk.leavesThread) {
                return "";
            }
            // The method's own lambdas may reach the executor as the arguments of another method.
            Walk elsewhere = new Walk(method.getDeclaringClass(), declarations);
            elsewhere.pending.addAll(own);
            elsewhere.pending.addAll(walk.tasksForOtherThreads);
            elsewhere.visitAll();
            return elsewhere.nonIdempotent;
        });
    }

    /** Returns the lambdas and new objects, which may be run by another thread. */
    private static List<Use> tasks(Collection<Use> uses) {
        return uses.stream()
                .filter(each -> each.kind() == Kind.LAMBDA || each.name().equals("<init>"))
                .toList();
    }

    /** Finds the method that a class declares or inherits, skipping the proxies of containers. */
    private static Method resolve(Class<?> type, String name, String descriptor) throws NoSuchMethodException {
        return Stream.concat(
                        Stream.<Class<?>>iterate(type, each -> each != null, Class::getSuperclass)
                                .filter(each -> !each.getName().matches(".*\\$\\$(?!anon).*"))
                                .flatMap(each -> Stream.of(each.getDeclaredMethods())),
                        Stream.of(type.getMethods()))
                .filter(each -> each.getName().equals(name) && descriptor(each).equals(descriptor))
                .findFirst()
                .orElseThrow(NoSuchMethodException::new);
    }

    private static String descriptor(Method method) {
        return MethodType.methodType(method.getReturnType(), method.getParameterTypes())
                .toMethodDescriptorString();
    }

    /**
     * A breadth-first walk through the application's methods. {@link #enter} queues the <i>uses</i> in a method: its
     * calls, field reads and lambdas. {@link #visit} examines one use, and may enter further methods. {@link
     * #finish} empties the queue and returns the result.
     */
    private static final class Walk {
        private final Class<?> origin;
        private final ApplicationPackages application;
        private final Declarations declarations;
        private final Map<Class<?>, Map<String, List<Use>>> classes = new HashMap<>();
        private final Queue<Use> pending = new ArrayDeque<>();
        private final Set<Use> seen = new HashSet<>();
        /** The uses that the walk does not follow: members of libraries, and all fields. */
        private final List<Use> unfollowedUses = new ArrayList<>();

        private final List<Method> callbacks = new ArrayList<>();
        private final List<Field> staticFields = new ArrayList<>();

        /** The tasks of the methods that pass work to another thread. */
        private final List<Use> tasksForOtherThreads = new ArrayList<>();

        /** Whether an entered method passes work to another thread; see {@link #OTHER_THREAD}. */
        private boolean leavesThread;
        /** The combined idempotency of what the walk has found so far. */
        private Idempotency found = Idempotency.NO_REQUEST;
        /** The name of the last method found that is declared not idempotent; empty for none. */
        private String nonIdempotent = "";

        /** The number of calls of {@link #enter}, which {@link #MAX_METHODS} limits. */
        private int methods;

        Walk(Class<?> origin, Declarations declarations) {
            this.origin = origin;
            this.application = ApplicationPackages.of(origin);
            this.declarations = declarations;
        }

        /**
         * Starts the walk at a method. Weavers move the body to a method with another name, and the body that AspectJ
         * moves is reached only through a closure.
         */
        void begin(Method method) {
            String own = method.getName() + descriptor(method);
            enter(
                    origin,
                    each -> each.equals(own)
                            || each.equals("reknit$" + own)
                            || each.equals("reknit$body$" + own)
                            || each.startsWith(method.getName() + "_aroundBody"));
        }

        /** Drops the pending calls to the woven body of a method, which {@link #begin} has already entered. */
        void skipBody(String name) {
            pending.removeIf(
                    each -> each.name().startsWith("reknit$") && each.name().endsWith(name));
        }

        void visitAll() {
            for (Use next = pending.poll(); next != null; next = pending.poll()) {
                try {
                    if (seen.add(next)) {
                        visit(next);
                    }
                } catch (ReflectiveOperationException | RuntimeException | LinkageError unreadable) {
                    found = found.and(Idempotency.UNKNOWN);
                }
            }
        }

        ReachedCode finish() {
            visitAll();
            // A callback that is held in a field may differ from the callback in the arguments.
            boolean callbackInField = callbacks.stream()
                    .filter(ReachedCode::isAbstract)
                    .map(each -> each.getDeclaringClass().descriptorString())
                    .anyMatch(type -> unfollowedUses.stream()
                            .anyMatch(each -> each.descriptor().equals(type)));
            return new ReachedCode(
                    found.and(callbackInField ? Idempotency.UNKNOWN : Idempotency.NO_REQUEST)
                            .and(RequestUses.of(unfollowedUses)),
                    List.copyOf(callbacks),
                    List.copyOf(staticFields),
                    unfollowedUses.stream().anyMatch(each -> each.name().equals("followRedirects")));
        }

        /**
         * Follows a use of a field, constructor or method. {@code owner} stays null for a class that is not entered.
         */
        private void visit(Use use) throws ReflectiveOperationException {
            boolean isField = use.kind() == Kind.FIELD || use.kind() == Kind.STATIC_FIELD;
            Class<?> owner = (application.contain(use.owner())
                                    || FUNCTION.matcher(use.owner()).matches())
                            && use.kind() != Kind.FIELD
                    ? Class.forName(use.owner(), false, origin.getClassLoader())
                    : null;
            if (owner == null || isField) {
                unfollowedUses.add(use);
            }
            if (owner == null && !isField && !use.owner().startsWith("java.")) {
                found = found.and(ofClientInterface(use));
            }
            if (owner == null || isOfRuntime(owner)) {
                return;
            }
            if (isField) {
                Stream.of(owner.getDeclaredFields())
                        .filter(each -> each.getName().equals(use.name()) && each.trySetAccessible())
                        .forEach(staticFields::add);
            } else if (use.name().equals("<init>")) {
                // An anonymous class or a task is created to be called by other code, so all its methods count.
                boolean entersAllMethods = isAnonymous(use) || (isTask(owner) && owner != origin);
                enter(owner, each -> entersAllMethods || each.equals(use.name() + use.descriptor()));
            } else {
                call(resolve(owner, use.name(), use.descriptor()), use);
            }
        }

        /**
         * Returns the idempotency that a method of a client interface declares. Such an interface often comes in a
         * library of the service that it calls.
         */
        private Idempotency ofClientInterface(Use use) {
            try {
                Class<?> owner = Class.forName(use.owner(), false, origin.getClassLoader());
                return owner.isInterface() && owner.getClassLoader() != null
                        ? RequestMethods.ofAnnotations(resolve(owner, use.name(), use.descriptor()))
                        : Idempotency.NO_REQUEST;
            } catch (ReflectiveOperationException | LinkageError optionalDependency) {
                return Idempotency.NO_REQUEST;
            }
        }

        /**
         * Takes the idempotency that a method declares, or else notes it as a callback or library call, or enters it.
         */
        private void call(Method method, Use use) {
            Class<?> owner = method.getDeclaringClass();
            Boolean declared = method.getName().startsWith("reknit$") ? null : declarations.apply(method);
            if (declared != null) {
                found = found.and(declared ? Idempotency.IDEMPOTENT : Idempotency.NOT_IDEMPOTENT);
                nonIdempotent = declared ? nonIdempotent : owner.getName() + "." + method.getName();
            } else if (isAbstract(method)
                    && (application.contain(owner.getName())
                            || FUNCTION.matcher(owner.getName()).matches())) {
                Idempotency annotated = RequestMethods.ofAnnotations(method);
                found = found.and(annotated);
                if (annotated == Idempotency.NO_REQUEST) {
                    callbacks.add(method);
                }
            } else if (!application.contain(owner.getName())) {
                unfollowedUses.add(new Use(Kind.CALL, owner.getName(), use.name(), use.descriptor(), ""));
                found = found.and(RequestMethods.ofAnnotations(method));
            } else {
                if (isOverridable(method)) {
                    callbacks.add(method);
                }
                String own = use.name() + use.descriptor();
                enter(owner, each -> each.equals(own) || each.startsWith(use.name() + "_aroundBody"));
            }
        }

        /** Queues the uses in those methods of a class whose name and descriptor are selected. */
        private void enter(Class<?> type, Predicate<String> selected) {
            try {
                if (++methods > MAX_METHODS) {
                    throw new IOException("too many methods");
                }
                Map<String, List<Use>> code = classes.containsKey(type) ? classes.get(type) : ClassCode.of(type);
                classes.put(type, code);
                code.forEach((member, uses) -> add(selected.test(member) ? uses : List.of()));
            } catch (IOException unreadable) {
                found = found.and(Idempotency.UNKNOWN);
            }
        }

        private void add(List<Use> uses) {
            pending.addAll(uses);
            if (uses.stream()
                    .anyMatch(each -> OTHER_THREAD
                            .matcher(each.owner() + "#" + each.name())
                            .matches())) {
                leavesThread = true;
                tasksForOtherThreads.addAll(tasks(uses));
            }
        }

        private static boolean isTask(Class<?> type) {
            return Stream.of(Runnable.class, Callable.class, Supplier.class)
                    .anyMatch(each -> each.isAssignableFrom(type));
        }

        private static boolean isOverridable(Method method) {
            return (method.getModifiers() & (Modifier.STATIC | Modifier.PRIVATE | Modifier.FINAL)) == 0
                    && !Modifier.isFinal(method.getDeclaringClass().getModifiers())
                    && !method.isSynthetic();
        }

        private static boolean isAnonymous(Use use) {
            return use.name().equals("<init>") && ANONYMOUS.matcher(use.owner()).matches();
        }

        private static boolean isOfRuntime(Class<?> type) {
            return type.getName().startsWith("dev.reknit.")
                    && type.getProtectionDomain() == ReachedCode.class.getProtectionDomain();
        }
    }
}
