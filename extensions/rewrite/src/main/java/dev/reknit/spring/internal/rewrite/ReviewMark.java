package dev.reknit.spring.internal.rewrite;

/**
 * A difference and its remedy. In code, it is an annotation that does not exist, so that the compiler stops there; in
 * settings, a comment. The text has no semicolon, parenthesis or at sign, which later text edits would take for code.
 */
enum ReviewMark {
    CALL_ON_THIS(
            "CallOnThis",
            "Calls from within this class were not guarded, and now are.",
            "If their caller has the same policies, remove them from one of the two."),
    OTHER_ADVICE(
            "OtherAdvice",
            "Caching, validation and exception translation now run around the policies, so a cache stores a fallback's"
                    + " result, and the policies see untranslated exceptions.",
            "To keep the order, move the policies to a caller in another bean."),
    ORDER_OF_POLICIES(
            "OrderOfPolicies",
            "Spring Retry's attempts ran inside Resilience4j's policies, and now run around them.",
            "Migrate both libraries, and keep the new order or set reknit.overrides.order."),
    LIFECYCLE(
            "Lifecycle",
            "The policies of this class now also guard and count Spring's calls of its setters and lifecycle methods.",
            "Move the policies to the business methods."),
    TRANSACTION(
            "Transaction",
            "A failure in the caller's transaction now gets no retry and no fallback, and with Retry a checked exception rolls back.",
            "Retry the method that begins the transaction, and list the exceptions that must commit in noRollbackFor."),
    INHERITED_POLICY(
            "InheritedPolicy",
            "The policies of a supertype did not apply to this method, and now do.",
            "If it must stay unguarded, move them from the supertype to the methods that need them."),
    PUBLISHER(
            "Publisher",
            "The body ran once, at the call, and now runs for each subscription and each retry.",
            "Move what must happen once, such as creating an idempotency key, to the caller."),
    FLUX(
            "Flux",
            "After the first element, a failure or a stall is no longer retried, timed out, counted or given to the"
                    + " fallback.",
            "Return a Mono of a list, or add Reactor's timeout, retryWhen and onErrorResume."),
    REACTIVE_TYPE(
            "ReactiveType",
            "Of these result types, only those of RxJava 3 can be guarded, and a stream only until its first element.",
            "Otherwise return a Mono, a Flux or a CompletionStage."),
    FUTURE(
            "Future",
            "The failure of a plain Future was not seen, and now is retried, counted and given to the fallback.",
            "Remove the policies that should not see it."),
    EARLY_FAILURE(
            "EarlyFailure",
            "An exception that is thrown before the stage is returned was not retried, and now is.",
            "Move checks and work that must not be repeated to the caller."),
    TIME_LIMIT(
            "TimeLimit",
            "The time limit now includes the time before the stage is returned.",
            "If the body blocks, raise the limit or move that work to the caller."),
    BLOCKING_TIME_LIMIT(
            "BlockingTimeLimit",
            "With this result type, a time limiter failed each call, and the method now runs until it is interrupted.",
            "Remove Timeout if the method must not be interrupted."),
    HELD_PERMIT(
            "HeldPermit",
            "A stage that timed out kept its permit until it ended, and now keeps it for at most gracePeriod.",
            "Raise gracePeriod if the limit must hold for such stages."),
    WAITING(
            "Waiting",
            "A call that waits for a permit blocked its caller, and now returns its stage at once.",
            "If that slowed a producer down, let the producer wait for the stage."),
    INTERRUPT(
            "Interrupt",
            "An InterruptedException was retried, and no longer is.",
            "To retry it, list it in retryExceptions or retryOn."),
    FALLBACK_OVERLOADS(
            "FallbackOverloads",
            "The fallback with the parameters now wins over one without them, even if its exception is less specific.",
            "Give all overloads the parameters."),
    HTTP_STATUS(
            "HttpStatus",
            "An unhandled rejection by a breaker, bulkhead or rate limit was answered with 500, and now with 503 or 429.",
            "Adapt clients and tests, or set reknit.web.rejections to false."),
    UNCHECKED_TIMEOUT(
            "UncheckedTimeout",
            "A fallback, handler or test for RuntimeException missed timeouts, and now gets them.",
            "To pass them on, test for dev.reknit.TimeoutException there."),
    TIMEOUT_EXCEPTION(
            "TimeoutException",
            "A time limit, also that of Spring Cloud, now throws dev.reknit.TimeoutException instead of the JDK's.",
            "Handle that one, and the JDK's only for other sources."),
    WRAPPED_FAILURE(
            "WrappedFailure",
            "Spring Cloud's fallback now gets the failure itself, never an ExecutionException around it.",
            "Do not unwrap it."),
    NAME_EXPRESSION(
            "NameExpression",
            "The name is no longer evaluated.",
            "Write a constant, or use scope = KEY for a breaker or limit per argument."),
    INNER_FALLBACK(
            "InnerFallback",
            "This fallback hid failures from the outer policies, but Reknit's runs after all of them, so a retry would"
                    + " start to repeat the call.",
            "Name it in one Fallback annotation on the method, and remove Retry unless the call may be repeated."),
    THREAD_POOL(
            "ThreadPool",
            "Reknit's bulkhead has no threads.",
            "Replace it with Spring's Async annotation, and an executor of that size."),
    CONFIGURATION(
            "Configuration",
            "A policy has only one name.",
            "Remove configuration, and add an instance of this name that has it as its baseConfig."),
    SLOW_CALL(
            "SlowCall",
            "A slow call counted when it ended, and now counts while it runs, so the breakers in this file may open earlier.",
            "If that is too early, raise slowCallRateThreshold or minimumNumberOfCalls."),
    TIME_WINDOW(
            "TimeWindow",
            "The TIME_BASED windows in this file moved each second, and now move in tenths of their length.",
            "If each outcome must count for the full time, raise slidingWindowSize by a ninth."),
    RATE_PERIOD(
            "RatePeriod",
            "The periods in this file followed a fixed schedule, and now each begins with a call.",
            "If no span of this length may exceed the limit, set type = ROLLING on RateLimit."),
    SIMILAR_NAMES(
            "SimilarNames",
            "Names that differ only in case or separators were different instances, and now have the same settings.",
            "Rename one, or spell them alike:"),
    CLOUD_THREAD_POOL(
            "CloudThreadPool",
            "Spring Cloud's thread pool for blocking calls grew only when its queue was full, and now runs maxThreadPoolSize calls at once, or without pool settings 100 more than there are processors.",
            "If there are blocking calls, set maxThreadPoolSize under resilience4j.thread-pool-bulkhead to the number that may run together."),
    RESILIENCE4J(
            "Resilience4j",
            "This code uses Resilience4j, which no longer sees or controls the guarded calls.",
            "Use Reknit's annotations or settings, a Guard, Reknit.circuitBreakers or a listener."),
    ASYNCHRONOUS_RESULT(
            "AsynchronousResult",
            "Spring Retry did not see the failure of a future or a publisher, but Reknit runs the body again.",
            "Keep Retry only if that failure should be retried."),
    EXCEPTION_LISTS(
            "ExceptionLists",
            "Where both lists match, abortOn now wins.",
            "Remove from abortOn each superclass and each cause of a class in retryOn."),
    ATTRIBUTES(
            "Attributes",
            "Retry has no counterpart of some of these attributes or values.",
            "Translate them by the table of settings in the Spring Retry reference."),
    RECOVER(
            "Recover",
            "A fallback is no longer found by its signature.",
            "Name this method in a Fallback annotation on each retried method, and remove Recover."),
    UNRECOVERED(
            "Unrecovered",
            "An exception that no Recover method accepted became an ExhaustedRetryException, and now reaches the caller as it is, or a fallback that accepts its cause.",
            "Handle it in the caller, or add a fallback for Exception."),
    RETRIED_ERROR(
            "RetriedError",
            "With noRetryFor alone, an Error was retried, and no longer is.",
            "To retry it, add retryOn = Throwable.class."),
    RETRY_CONTEXT(
            "RetryContext",
            "Spring Retry's context is null in a method that Reknit retries.",
            "Set exposeAttempt = true on Retry, and read CurrentAttempt."),
    SPRING_RETRY(
            "SpringRetry",
            "This code uses Spring Retry, which no longer sees or controls the annotated methods.",
            "Use Reknit's annotations, a Guard or a listener, or keep the dependency if another library needs this.");

    /** The simple name of the annotation. */
    final String annotation;

    final String text;

    ReviewMark(String subject, String difference, String remedy) {
        this.annotation = "Review" + subject;
        this.text = difference + " " + remedy;
    }

    /** Returns the mark as the text of a comment. */
    String comment() {
        return annotation + ": " + text;
    }
}
