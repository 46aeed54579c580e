/**
 * The entry points of woven code, and the interface that every policy implements. Start reading at
 * {@link dev.reknit.runtime.Gate}, the constant that a woven method holds; then {@link dev.reknit.runtime.Run}, a call
 * that has left the fast path; then {@link dev.reknit.runtime.Policy}. This package imports no policy:
 * {@link dev.reknit.runtime.PolicyFactories} finds them by name.
 *
 * <p>The package is flat, because many of its classes use each other. Its files by subject:
 *
 * <ul>
 *   <li>Entry points for applications: {@code Reknit}, {@code Environment}, {@code Guard}, {@code PolicySettings},
 *       {@code GuardedClient}, {@code GuardedLambda}, {@code CurrentAttempt}, {@code Deadline}.
 *   <li>Entry points for woven code and containers: {@code Gate}, {@code CallSites}, {@code GuardTarget},
 *       {@code MethodGuard}, {@code InterceptedMethod}, {@code SharedPath}, {@code Bypass}, {@code SlowPathSignal},
 *       {@code SuperCalls}, {@code Guards}, {@code Generated}, {@code Woven}.
 *   <li>Reading annotations: {@code AnnotationLookup}, {@code MetaAnnotations}, {@code WrittenAttributes},
 *       {@code Supertypes}, {@code Guarded}, {@code GuardedMethod}, {@code GuardedField}, {@code PooledMethod},
 *       {@code FallbackMethods}, {@code AlternateMethods}, {@code Invoker}, {@code Violation},
 *       {@code ConfiguredFailures}, {@code IdlePolicies}, {@code ResilientPolicies}.
 *   <li>Plans: {@code Plan}, {@code PlanBuilder}, {@code PlanContext}, {@code PlanListener}, {@code Policy},
 *       {@code PolicyFactory}, {@code PolicyFactories}, {@code Position}, {@code PolicyChain}, {@code ChainCache},
 *       {@code FastPaths}, {@code States}, {@code PerClass}, {@code PermitSource},
 *       {@code LazyConfiguration}, {@code ConfigurablePolicies}, {@code LinkedOptions}.
 *   <li>Running a call: {@code Admission}, {@code CountedAdmission}, {@code MarkedAdmission}, {@code Run},
 *       {@code Attempt}, {@code AttemptRunner}, {@code Layer},
 *       {@code LayerChain}, {@code CallDriver}, {@code StageDriver},
 *       {@code CallMemory}, {@code Pause}, {@code StandInScope}, {@code OpenResults}, {@code Suppressed}.
 *   <li>Classifying outcomes: {@code Classification}, {@code FailureMatcher}, {@code Causes}, {@code OutcomePredicate},
 *       {@code ResultCheck}, {@code Repeats}, {@code IdempotencyCheck}, {@code ExhaustedRetries}, {@code HttpOutcomes}.
 *   <li>Asynchronous results: {@code AttemptStages}, {@code Stages},
 *       {@code PendingCall}, {@code PendingPath}, {@code PendingCallTimer},
 *       {@code GuardedStage}, {@code DependentStage}, {@code FutureStage},
 *       {@code FutureInterface}, {@code DeferredResult}, {@code DeferredResults}, {@code DeferredCall},
 *       {@code ReactiveResult}, {@code LazyCall}, {@code LazyStage}, {@code GuardedStream},
 *       {@code UnfinishedResults}, {@code Coroutines}, {@code SuspendFunction}, {@code SuspendedCall}.
 *   <li>Attempts on other threads: {@code DetachedAttempt}, {@code DetachedThreads}, {@code VirtualAttempts},
 *       {@code CapturedContext}.
 *   <li>Events, traces and management: {@code AttemptEvents}, {@code EventDelivery},
 *       {@code BrokenListeners}, {@code ListenerFrame},
 *       {@code EventCounts}, {@code CallNumbers}, {@code CallTrace}, {@code Tracing}, {@code RunTracing},
 *       {@code Observer}, {@code Observers}, {@code Managed}, {@code MethodStatus}, {@code Description}.
 *   <li>Services and modules: {@code Services}, {@code InstanceSource}, {@code FaultInjection}, {@code RateLimitStore},
 *       {@code RateLimitStores}, {@code WorkflowPolicies}, {@code OpenPackages}, {@code PackageOpener},
 *       {@code PoliciesOpener}, {@code GeneratedClasses}.
 * </ul>
 */
@NullMarked
package dev.reknit.runtime;

import org.jspecify.annotations.NullMarked;
