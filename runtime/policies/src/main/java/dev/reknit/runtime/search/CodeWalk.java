package dev.reknit.runtime.search;

import dev.reknit.runtime.client.Idempotency;
import dev.reknit.runtime.client.RequestMethods;
import dev.reknit.runtime.internal.ClassCode;
import dev.reknit.runtime.internal.ClassCode.Kind;
import dev.reknit.runtime.internal.ClassCode.Use;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A breadth-first walk through the class files of an application, which collects evidence about the requests that its
 * code sends. An instance makes one walk, on one thread.
 *
 * <p>A <i>use</i> is a call, a field read or a lambda in the code of a method. {@link #enter} queues the uses of a
 * method, and {@link #visitAll} examines each distinct use once:
 *
 * <ul>
 *   <li>A method or constructor of the application is entered in turn, unless the method is abstract or declares its
 *       idempotency. An abstract or overridable method is a <i>callback</i>: its code depends on the objects of a
 *       call, so it is collected for {@link ReachedCode#with} to resolve.
 *   <li>Fields and the members of libraries are not followed. {@link RequestUses} judges them together at the end.
 *   <li>Code that cannot be read makes the idempotency unknown.
 * </ul>
 *
 * <p>A walk ends either in a {@link ReachedCode}, or in {@link #findNonIdempotentMethod} for {@link OtherThreadSearch}.
 */
final class CodeWalk {
    /**
     * The maximum number of methods to examine, which bounds the delay of the first retry. Code beyond this limit
     * counts as unknown.
     */
    private static final int MAX_METHODS = 500;

    /** Matches the names of anonymous classes, and of the Kotlin lambdas that are compiled to classes. */
    private static final Pattern ANONYMOUS = Pattern.compile(".*\\$\\d+");

    /**
     * Matches the subclasses that containers generate, such as {@code Foo$$SpringCGLIB$$0}, but not Scala's anonymous
     * classes, such as {@code Foo$$anon$1}.
     */
    private static final Pattern PROXY = Pattern.compile(".*\\$\\$(?!anon).*");

    /** Matches the functional interfaces of the JDK and of Kotlin, whose methods may be callbacks. */
    private static final Pattern FUNCTION = Pattern.compile(
            "java\\.util\\.function\\.\\w+|java\\.util\\.concurrent\\.Callable|java\\.lang\\.Runnable|kotlin\\.jvm\\.functions\\.\\w+");

    /** The class in which the walk starts. Its loader resolves the names in the code. */
    private final Class<?> origin;

    private final ApplicationPackages application;

    /** Looks up the {@code @Idempotent} of a method. */
    private final Declarations declarations;

    // ---- the progress of the walk

    /** The class files that have been read: the uses of each method, by its name and descriptor. */
    private final Map<Class<?>, Map<String, List<Use>>> classes = new HashMap<>();

    private final Queue<Use> pending = new ArrayDeque<>();
    private final Set<Use> visited = new HashSet<>();

    /** The number of calls of {@link #enter}, which {@link #MAX_METHODS} limits. */
    private int enterCount;

    // ---- the findings

    /** The combined idempotency of what the walk has found so far. */
    private Idempotency idempotency = Idempotency.NO_REQUEST;

    /** The uses that the walk does not follow: members of libraries, and all fields. */
    private final List<Use> unfollowedUses = new ArrayList<>();

    private final List<Method> callbacks = new ArrayList<>();
    private final List<Field> staticFields = new ArrayList<>();

    /** The name of the last method found that is declared not idempotent; empty for none. */
    private String nonIdempotentMethod = "";

    /** The uses of each method that was entered. */
    private final List<List<Use>> enteredCode = new ArrayList<>();

    private CodeWalk(Class<?> origin, Declarations declarations) {
        this.origin = origin;
        this.application = ApplicationPackages.of(origin);
        this.declarations = declarations;
    }

    /** Walks the code that a method reaches. */
    static ReachedCode ofMethod(Method method, Declarations declarations) {
        return startingAt(method, declarations).finish();
    }

    /** Walks the code that a lambda or method reference in the class {@code host} reaches. */
    static ReachedCode ofLambda(Class<?> host, Use lambda, Declarations declarations) {
        return startingAt(host, List.of(lambda), declarations).finish();
    }

    /** Returns a walk that has queued the uses of a method, and visited none. */
    static CodeWalk startingAt(Method method, Declarations declarations) {
        CodeWalk walk = new CodeWalk(method.getDeclaringClass(), declarations);
        walk.enterWithWovenBody(method);
        return walk;
    }

    /** Returns a walk that has queued the given uses, whose names the loader of {@code origin} resolves. */
    static CodeWalk startingAt(Class<?> origin, List<Use> uses, Declarations declarations) {
        CodeWalk walk = new CodeWalk(origin, declarations);
        walk.pending.addAll(uses);
        return walk;
    }

    /** Visits the pending uses, and returns the name of a method that is declared not idempotent; empty for none. */
    String findNonIdempotentMethod() {
        visitAll();
        return nonIdempotentMethod;
    }

    /** Returns the uses that are queued and not yet visited. */
    List<Use> pendingUses() {
        return List.copyOf(pending);
    }

    /** Returns the uses of each method that the walk has entered so far. */
    List<List<Use>> enteredCode() {
        return enteredCode;
    }

    /** Visits the pending uses, and returns the findings. */
    private ReachedCode finish() {
        visitAll();
        // Callbacks are resolved on the objects of a call, but a field may hold another implementation.
        if (readsCallbackFromField()) {
            addEvidence(Idempotency.UNKNOWN);
        }
        addEvidence(RequestUses.of(unfollowedUses));
        // Code that sets how redirects are followed may build a client whose settings no search of objects would find.
        boolean configuresClient =
                unfollowedUses.stream().anyMatch(each -> each.name().equals("followRedirects"));
        return new ReachedCode(idempotency, List.copyOf(callbacks), List.copyOf(staticFields), configuresClient);
    }

    /** Returns whether the code reads a field whose type declares an abstract callback. */
    private boolean readsCallbackFromField() {
        return callbacks.stream()
                .filter(ReachedCode::isAbstract)
                .map(each -> each.getDeclaringClass().descriptorString())
                .anyMatch(type -> unfollowedUses.stream()
                        .anyMatch(each -> each.descriptor().equals(type)));
    }

    private void addEvidence(Idempotency found) {
        idempotency = idempotency.and(found);
    }

    // ---- queueing uses

    /**
     * Enters the method at which the walk starts. Weavers move its body to a method with another name, and the body
     * that AspectJ moves is reached only through a closure.
     */
    private void enterWithWovenBody(Method method) {
        String own = method.getName() + descriptor(method);
        enter(
                origin,
                member -> member.equals(own)
                        || member.equals("reknit$" + own)
                        || member.equals("reknit$body$" + own)
                        || member.startsWith(method.getName() + "_aroundBody"));
    }

    /** Drops the pending calls to the woven body of a method, which {@link #enterWithWovenBody} has already entered. */
    void dropCallsOfWovenBody(String name) {
        pending.removeIf(
                each -> each.name().startsWith("reknit$") && each.name().endsWith(name));
    }

    /** Queues the uses in those methods of a class whose name and descriptor are selected. */
    private void enter(Class<?> type, Predicate<String> selected) {
        enterCount++;
        if (enterCount > MAX_METHODS) {
            addEvidence(Idempotency.UNKNOWN);
            return;
        }
        try {
            Map<String, List<Use>> code = classes.containsKey(type) ? classes.get(type) : ClassCode.of(type);
            classes.put(type, code);
            code.forEach((member, uses) -> {
                if (selected.test(member)) {
                    pending.addAll(uses);
                    enteredCode.add(uses);
                }
            });
        } catch (IOException unreadable) {
            addEvidence(Idempotency.UNKNOWN);
        }
    }

    // ---- visiting uses

    private void visitAll() {
        for (Use next = pending.poll(); next != null; next = pending.poll()) {
            try {
                if (visited.add(next)) {
                    visit(next);
                }
            } catch (ReflectiveOperationException | RuntimeException | LinkageError unreadable) {
                addEvidence(Idempotency.UNKNOWN);
            }
        }
    }

    private void visit(Use use) throws ReflectiveOperationException {
        if (use.kind() == Kind.FIELD) {
            unfollowedUses.add(use);
        } else if (use.kind() == Kind.STATIC_FIELD) {
            visitStaticField(use);
        } else if (isFollowed(use.owner())) {
            visitFollowedCall(use);
        } else {
            visitLibraryCall(use);
        }
    }

    /** Collects a static field of the application, since it may hold a client. */
    private void visitStaticField(Use use) throws ClassNotFoundException {
        Class<?> owner = isFollowed(use.owner()) ? loadOwner(use) : null;
        unfollowedUses.add(use);
        if (owner != null && !isOfRuntime(owner)) {
            Stream.of(owner.getDeclaredFields())
                    .filter(each -> each.getName().equals(use.name()) && each.trySetAccessible())
                    .forEach(staticFields::add);
        }
    }

    private void visitFollowedCall(Use use) throws ReflectiveOperationException {
        Class<?> owner = loadOwner(use);
        if (isOfRuntime(owner)) {
            return;
        }
        if (isConstructor(use)) {
            // An anonymous class or a task is created to be called by other code, so all its methods count. A new
            // instance of the class in which the walk started does not count as a task.
            boolean entersAllMethods = ANONYMOUS.matcher(use.owner()).matches() || (isTask(owner) && owner != origin);
            enter(owner, member -> entersAllMethods || member.equals(use.name() + use.descriptor()));
        } else {
            visitMethod(resolve(owner, use.name(), use.descriptor()), use);
        }
    }

    /** Examines the method that a followed call resolves to. */
    private void visitMethod(Method method, Use use) {
        Class<?> owner = method.getDeclaringClass();
        // The prefix is that of a body that the weaver has moved. Such a body is entered, whatever it declares.
        Boolean declaredIdempotent = method.getName().startsWith("reknit$") ? null : declarations.apply(method);
        if (declaredIdempotent != null) {
            addEvidence(declaredIdempotent ? Idempotency.IDEMPOTENT : Idempotency.NOT_IDEMPOTENT);
            if (!declaredIdempotent) {
                nonIdempotentMethod = owner.getName() + "." + method.getName();
            }
        } else if (ReachedCode.isAbstract(method) && isFollowed(owner.getName())) {
            // An abstract method of the application or of a function type. If its annotations show a request, it
            // belongs to a client interface. Otherwise it is a callback.
            Idempotency annotated = RequestMethods.ofAnnotations(method);
            addEvidence(annotated);
            if (annotated == Idempotency.NO_REQUEST) {
                callbacks.add(method);
            }
        } else if (!application.contain(owner.getName())) {
            // A method that a followed type inherits from a library, or a method with a body in a function type.
            unfollowedUses.add(new Use(Kind.CALL, owner.getName(), use.name(), use.descriptor(), ""));
            addEvidence(RequestMethods.ofAnnotations(method));
        } else {
            // A method of the application with a body.
            if (isOverridable(method)) {
                callbacks.add(method);
            }
            String own = use.name() + use.descriptor();
            enter(owner, member -> member.equals(own) || member.startsWith(use.name() + "_aroundBody"));
        }
    }

    private void visitLibraryCall(Use use) {
        unfollowedUses.add(use);
        if (!use.owner().startsWith("java.")) {
            addEvidence(ofClientInterface(use));
        }
    }

    /**
     * Returns the idempotency that a method of a client interface declares. Such an interface often comes in a
     * library of the service that it calls.
     */
    private Idempotency ofClientInterface(Use use) {
        try {
            Class<?> owner = loadOwner(use);
            return owner.isInterface() && owner.getClassLoader() != null
                    ? RequestMethods.ofAnnotations(resolve(owner, use.name(), use.descriptor()))
                    : Idempotency.NO_REQUEST;
        } catch (ReflectiveOperationException | LinkageError optionalDependency) {
            return Idempotency.NO_REQUEST;
        }
    }

    // ---- classes and methods

    /** Returns whether the walk resolves the members of a class: one of the application, or a function type. */
    private boolean isFollowed(String className) {
        return application.contain(className) || FUNCTION.matcher(className).matches();
    }

    private Class<?> loadOwner(Use use) throws ClassNotFoundException {
        return Class.forName(use.owner(), false, origin.getClassLoader());
    }

    /** Finds the method that a class declares or inherits, skipping the proxies of containers. */
    static Method resolve(Class<?> type, String name, String descriptor) throws NoSuchMethodException {
        Stream<Method> ofClasses = Stream.<Class<?>>iterate(type, each -> each != null, Class::getSuperclass)
                .filter(each -> !PROXY.matcher(each.getName()).matches())
                .flatMap(each -> Stream.of(each.getDeclaredMethods()));
        return Stream.concat(ofClasses, Stream.of(type.getMethods()))
                .filter(each -> each.getName().equals(name) && descriptor(each).equals(descriptor))
                .findFirst()
                .orElseThrow(NoSuchMethodException::new);
    }

    static String descriptor(Method method) {
        return MethodType.methodType(method.getReturnType(), method.getParameterTypes())
                .toMethodDescriptorString();
    }

    static boolean isConstructor(Use use) {
        return use.name().equals("<init>");
    }

    private static boolean isTask(Class<?> type) {
        return Stream.of(Runnable.class, Callable.class, Supplier.class).anyMatch(each -> each.isAssignableFrom(type));
    }

    private static boolean isOverridable(Method method) {
        return (method.getModifiers() & (Modifier.STATIC | Modifier.PRIVATE | Modifier.FINAL)) == 0
                && !Modifier.isFinal(method.getDeclaringClass().getModifiers())
                && !method.isSynthetic();
    }

    /** Returns whether a class belongs to Reknit's runtime, whose code and fields the walk skips. */
    private static boolean isOfRuntime(Class<?> type) {
        return type.getName().startsWith("dev.reknit.")
                && type.getProtectionDomain() == CodeWalk.class.getProtectionDomain();
    }
}
