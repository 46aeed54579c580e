package dev.reknit.weaver.select;

import dev.reknit.runtime.client.Idempotency;
import dev.reknit.weaver.check.DeferredWork;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.Origin;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.model.WorkflowMethods;
import dev.reknit.weaver.select.QualifierLookup.Qualifiers;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * Follows the calls of a method through the application's classes, to find those whose repetition the runtime could not
 * prevent. The result decides only whether the build asks for a declaration, and never what a call does. Only the
 * search for requests follows calls of abstract methods. Not thread-safe.
 */
final class ReachedCalls {
    /** Limits the class files that are read for one method. The nearest classes come first. */
    private static final int MAX_CLASSES = 50;

    private static final String ASYNC = "Lorg/springframework/scheduling/annotation/Async;";
    private static final String RETROFIT_CALL = "retrofit2/Call";

    /** The types through which the supported clients send a request, including requests that are ready to be sent. */
    private static final Set<String> HTTP_CLIENTS = Set.of(
            "java/net/http/HttpClient",
            "java/net/HttpURLConnection",
            "javax/net/ssl/HttpsURLConnection",
            "okhttp3/Call",
            "okhttp3/Call$Factory",
            "okhttp3/Interceptor$Chain",
            "feign/Client",
            "feign/AsyncClient",
            "org/apache/hc/client5/http/async/HttpAsyncClient",
            "org/apache/hc/client5/http/classic/HttpClient",
            "org/apache/hc/client5/http/fluent/Async",
            "org/apache/hc/client5/http/fluent/Executor",
            "org/apache/hc/client5/http/fluent/Request",
            "org/apache/hc/client5/http/impl/classic/CloseableHttpClient",
            "org/apache/hc/core5/http/impl/bootstrap/HttpAsyncRequester",
            "org/apache/hc/core5/http/impl/bootstrap/HttpRequester",
            "org/springframework/http/client/ClientHttpRequest",
            "org/springframework/http/client/ClientHttpRequestExecution",
            "org/springframework/http/client/reactive/ClientHttpConnector",
            "org/springframework/web/client/RestClient",
            "org/springframework/web/client/RestClient$RequestHeadersSpec",
            "org/springframework/web/client/RestClient$ResponseSpec",
            "org/springframework/web/client/RestOperations",
            "org/springframework/web/client/RestTemplate",
            "org/springframework/web/reactive/function/client/ExchangeFunction",
            "org/springframework/web/reactive/function/client/WebClient",
            "org/springframework/web/reactive/function/client/WebClient$RequestHeadersSpec",
            "org/springframework/web/reactive/function/client/WebClient$ResponseSpec");

    /** The methods by which an object serves as a task, in Java and in Kotlin. */
    private static final Set<String> TASK_METHODS =
            Set.of("run", "call", "get", "apply", "accept", "compute", "invoke", "invokeSuspend");

    /** The beginnings of the names of the methods with which executors and stages take a task. */
    private static final List<String> HAND_OVERS = List.of("then", "submit", "execute", "invoke", "schedule", "fork");

    private final ClassIndex index;
    private final QualifierLookup lookup;
    private final Application application;
    private final CodeUses code;
    private final Function<String, Set<String>> subtypes;

    /** The purpose of a search, which determines the methods that it enters. */
    enum Search {
        /** The HTTP requests that a policy may repeat. */
        REQUESTS,
        /** The effects that a policy may repeat. */
        EFFECTS,
        /** The effects of a step. Those of a workflow that it calls belong to another run. */
        EFFECTS_OF_STEP,
        /** The effects of a workflow's body, without those of steps and other workflows. */
        EFFECTS_OF_BODY
    }

    /** A method with the class that declares it. */
    private record Callee(ClassModel owner, MethodModel method) {}

    ReachedCalls(ClassModel type, ClassIndex index, QualifierLookup lookup, Function<String, Set<String>> subtypes) {
        this.subtypes = subtypes;
        this.index = index;
        this.lookup = lookup;
        this.application = Application.of(index, type.name());
        this.code = new CodeUses(index);
    }

    static Use use(ClassModel owner, MethodModel method) {
        return new Use(/* isField= */ false, owner.name(), method.name(), method.descriptor());
    }

    /** Returns the name of a method by which a call may send an undeclared HTTP request; null if none is found. */
    @Nullable
    String findHttpRequest(Use start) {
        String retrofitCall = null;
        boolean hasAnnotatedRequest = false;
        for (Use each : reachedFrom(List.of(start), Search.REQUESTS)) {
            Callee callee = resolve(each);
            Idempotency annotated =
                    callee == null ? Idempotency.NO_REQUEST : Requests.ofAnnotations(callee.method, index);
            if (callee != null && annotated == Idempotency.NOT_IDEMPOTENT && !declaresItsRequests(callee)) {
                return name(each);
            }
            hasAnnotatedRequest |= annotated != Idempotency.NO_REQUEST;
            if (callee == null || !application.has(callee.owner.name())) {
                if (sendsRequest(each)) {
                    return name(each);
                }
                if (each.owner().equals(RETROFIT_CALL) || firstParameter(each).equals(RETROFIT_CALL)) {
                    retrofitCall = name(each);
                }
            }
        }
        // The method of the client interface that creates a call of Retrofit shows its request.
        return hasAnnotatedRequest ? null : retrofitCall;
    }

    /** Returns whether a method of a library belongs to a client, overrides one that does, or extends one in Kotlin. */
    private boolean sendsRequest(Use call) {
        // A plain URLConnection may read a file, and sends a POST only with a body.
        if (HTTP_CLIENTS.contains(call.owner())
                || (call.owner().equals("java/net/URLConnection") && call.name().equals("getOutputStream"))) {
            return true;
        }
        ClassModel owner = find(call.owner());
        if (owner == null || call.name().equals("<init>")) {
            return false;
        }
        for (ClassModel each : lookup.withSupertypes(owner)) {
            for (MethodModel method : each.methods()) {
                boolean isOfClient = method.isStatic()
                        ? HTTP_CLIENTS.contains(firstParameter(call))
                        : HTTP_CLIENTS.contains(each.name());
                if (isOfClient && method.name().equals(call.name())) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns the internal name of the class of the first parameter; empty if there is none. */
    private static String firstParameter(Use call) {
        String descriptor = call.descriptor();
        return descriptor.startsWith("(L") ? descriptor.substring(2, descriptor.indexOf(';')) : "";
    }

    /**
     * Returns the name of a method with {@code @Idempotent(false)} that a call may start on a thread of the
     * application; null if none is found.
     *
     * @param isLazy whether the call returns a publisher, so that even its direct calls may do their work elsewhere
     */
    @Nullable
    String findEffectOnOtherThread(Use start, boolean isLazy, Search search) {
        List<Use> tasks = new ArrayList<>();
        boolean leavesThread = false;
        for (Use each : reachedFrom(List.of(start), search)) {
            Callee callee = resolve(each);
            if (callee != null && !each.equals(start)) {
                if (isRecordedApart(callee, search)) {
                    continue;
                } else if (isAsync(callee)) {
                    tasks.add(each);
                }
                // The work of a publisher starts on the thread of its subscription, even if the caller blocks.
                if (hasEffect(callee) && (isLazy || DeferredWork.startsLater(callee.method, index))) {
                    return name(each);
                } else if (hasEffect(callee)) {
                    continue; // The runtime sees this call, which stands for all that it hands over.
                }
            }
            if (handsOverTask(each)) {
                leavesThread = true;
                tasks.addAll(tasksOf(each));
            }
        }
        // The method's own tasks always count, since they may reach the executor as the arguments of another method.
        tasks.addAll(leavesThread ? tasksOf(start) : List.of());
        tasks.removeIf(each -> isRecordedApart(resolve(each), search));
        for (Use each : reachedFrom(tasks, search)) {
            Callee callee = resolve(each);
            if (callee != null && hasEffect(callee) && !isRecordedApart(callee, search)) {
                return name(each);
            }
        }
        return null;
    }

    private static boolean isAsync(Callee callee) {
        return callee.method.annotation(ASYNC).isPresent()
                || (!callee.method.isInitializer()
                        && callee.owner.annotation(ASYNC).isPresent());
    }

    private static boolean isRecordedApart(@Nullable Callee callee, Search search) {
        if (callee == null) {
            return false;
        }
        boolean isWorkflow = callee.method.annotation(WorkflowMethods.WORKFLOW).isPresent();
        boolean isStep = callee.method.annotation(WorkflowMethods.STEP).isPresent();
        return search == Search.EFFECTS_OF_BODY ? isWorkflow || isStep : search == Search.EFFECTS_OF_STEP && isWorkflow;
    }

    private boolean hasEffect(Callee callee) {
        return qualifiers(callee).isDeclaredNotIdempotent() && isGuarded(callee);
    }

    /** Returns the given methods and those that they call, breadth-first. Enters no callee that is declared. */
    private Set<Use> reachedFrom(List<Use> starts, Search search) {
        Set<Use> reached = new LinkedHashSet<>(starts);
        List<Use> pending = new ArrayList<>(reached);
        Set<String> classes = new HashSet<>();
        for (int i = 0; i < pending.size(); i++) {
            Callee callee = application.has(pending.get(i).owner()) ? resolve(pending.get(i)) : null;
            if (callee == null || (classes.size() == MAX_CLASSES && !classes.contains(callee.owner.name()))) {
                continue;
            }
            boolean isCalled = i >= starts.size();
            boolean isDeclared = search == Search.REQUESTS
                    ? isCalled && declaresItsRequests(callee)
                    : isIdempotent(callee) || (isCalled && (hasEffect(callee) || isRecordedApart(callee, search)));
            if (isDeclared) {
                continue;
            }
            classes.add(callee.owner.name());
            Use entered = use(callee.owner, callee.method);
            List<Use> next = new ArrayList<>(code.of(entered));
            next.addAll(tasksOf(entered));
            if (isCalled && search == Search.REQUESTS && callee.method.has(Opcodes.ACC_ABSTRACT)) {
                addImplementations(pending.get(i), next);
            }
            for (Use each : next) {
                if (!each.isField() && reached.add(each)) {
                    pending.add(each);
                }
            }
        }
        return reached;
    }

    /** Adds a method as each subtype in the build has it. The agent's subtypes depend on the order of loading. */
    private void addImplementations(Use method, List<Use> to) {
        for (String each : subtypes.apply(method.owner())) {
            if (index.origin(each).kind() == Origin.Kind.OWN) {
                to.add(new Use(/* isField= */ false, each, method.name(), method.descriptor()));
            }
        }
    }

    /** Returns the lambdas and method references of a method, and the task methods of the objects that it creates. */
    private List<Use> tasksOf(Use method) {
        List<Use> tasks = new ArrayList<>(code.handlesOf(method));
        for (Use each : code.of(method)) {
            Callee constructor = each.name().equals("<init>") && application.has(each.owner()) ? resolve(each) : null;
            if (constructor != null) {
                for (MethodModel task : constructor.owner.methods()) {
                    if (TASK_METHODS.contains(task.name())) {
                        tasks.add(use(constructor.owner, task));
                    }
                }
            }
        }
        return tasks;
    }

    /** Returns whether a method of the application calls one that may run a task on another thread. */
    private boolean handsOverTask(Use method) {
        for (Use each : application.has(method.owner()) ? code.of(method) : Set.<Use>of()) {
            String owner = each.owner();
            String name = each.name();
            boolean runsTasks = owner.startsWith("java/util/concurrent/")
                    || owner.endsWith("Executor")
                    || owner.endsWith("ExecutorService");
            for (int i = 0; runsTasks && i < HAND_OVERS.size(); i++) {
                if (name.endsWith("Async") || name.startsWith(HAND_OVERS.get(i))) {
                    return true;
                }
            }
            if (owner.startsWith("reactor/core/")
                    || (owner.startsWith("java/lang/Thread") && (name.startsWith("start") || name.equals("unstarted")))
                    || (owner.startsWith("java/util/") && name.startsWith("parallel"))) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a callee needs no declaration from its callers, because it has one or gets its own check. */
    private boolean declaresItsRequests(Callee callee) {
        Qualifiers qualifiers = qualifiers(callee);
        return isIdempotent(callee)
                || (isGuarded(callee)
                        && (qualifiers.isDeclared()
                                || qualifiers.dependsOnRequest()
                                || lookup.isResilient(callee.owner, callee.method)));
    }

    private boolean isIdempotent(Callee callee) {
        return qualifiers(callee).isDeclared() && !qualifiers(callee).isDeclaredNotIdempotent();
    }

    private boolean isGuarded(Callee callee) {
        return lookup.mayBeGuarded(callee.owner, callee.method);
    }

    private Qualifiers qualifiers(Callee callee) {
        return lookup.ofDeclaration(callee.owner, callee.method);
    }

    /** Finds the declaration of a called method; null for a method of the platform, or one that cannot be read. */
    private @Nullable Callee resolve(Use call) {
        ClassModel owner = find(call.owner());
        for (ClassModel each : owner == null ? List.<ClassModel>of() : lookup.withSupertypes(owner)) {
            MethodModel method = each.method(call.name(), call.descriptor()).orElse(null);
            if (method != null) {
                return new Callee(each, method);
            }
        }
        return null;
    }

    private @Nullable ClassModel find(String type) {
        return type.startsWith("[") || RawClassFile.isPlatform(type)
                ? null
                : index.find(type).orElse(null);
    }

    private static String name(Use call) {
        return call.owner().substring(call.owner().lastIndexOf('/') + 1) + "." + call.name();
    }

    boolean callsAnyMethod(Use method) {
        for (Use each : code.of(method)) {
            if (!each.isField()) {
                return true;
            }
        }
        return false;
    }

    boolean isOfApplication(String type) {
        return !type.isEmpty() && application.has(type);
    }

    /** Returns the classes that a class creates. */
    Set<String> createdBy(ClassModel type) {
        Set<String> created = new LinkedHashSet<>();
        for (MethodModel method : type.methods()) {
            for (Use each : code.of(use(type, method))) {
                if (each.name().equals("<init>")) {
                    created.add(each.owner());
                }
            }
        }
        return created;
    }
}
