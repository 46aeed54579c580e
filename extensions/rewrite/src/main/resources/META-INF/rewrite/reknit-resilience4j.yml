# Migrates from Resilience4j. reknit-common.yml explains the text edits.
---
type: specs.openrewrite.org/v1beta/recipe
name: dev.reknit.FromResilience4j
displayName: Migrate from Resilience4j to Reknit
description: >-
  Translates the annotations and exceptions, turns on the reading of `resilience4j.*`, and replaces the dependencies with
  Reknit's starter, extensions and plugin. Code that needs a decision is marked, and no longer compiles.
recipeList:
  - dev.reknit.spring.internal.rewrite.MarkDifferences:
      library: RESILIENCE4J
  - dev.reknit.internal.Resilience4jAnnotations
  - dev.reknit.internal.Resilience4jExceptions
  - dev.reknit.spring.internal.rewrite.MigrateBuild:
      library: RESILIENCE4J
---
type: specs.openrewrite.org/v1beta/recipe
name: dev.reknit.internal.Resilience4jExceptions
displayName: Replace Resilience4j's exceptions
description: A step of Reknit's migration recipes; do not run it alone.
preconditions:
  - org.openrewrite.FindSourceFiles:
      filePattern: "**/*.java"
recipeList:
  - org.openrewrite.java.ChangeType:
      oldFullyQualifiedTypeName: io.github.resilience4j.circuitbreaker.CallNotPermittedException
      newFullyQualifiedTypeName: dev.reknit.CircuitBreakerOpenException
  - org.openrewrite.java.ChangeType:
      oldFullyQualifiedTypeName: io.github.resilience4j.ratelimiter.RequestNotPermitted
      newFullyQualifiedTypeName: dev.reknit.RateLimitException
  - org.openrewrite.java.ChangeType:
      oldFullyQualifiedTypeName: io.github.resilience4j.bulkhead.BulkheadFullException
      newFullyQualifiedTypeName: dev.reknit.BulkheadException
---
type: specs.openrewrite.org/v1beta/recipe
name: dev.reknit.internal.Resilience4jAnnotations
displayName: Replace Resilience4j's annotations
description: A step of Reknit's migration recipes; do not run it alone.
preconditions:
  - org.openrewrite.FindSourceFiles:
      filePattern: "**/*.java"
  - org.openrewrite.java.search.HasType:
      fullyQualifiedTypeName: io.github.resilience4j.*.annotation.*
recipeList:
  # A file has no types once its text has been edited, so its exceptions are replaced first.
  - dev.reknit.internal.Resilience4jExceptions
  - org.openrewrite.java.ChangeType:
      oldFullyQualifiedTypeName: io.github.resilience4j.retry.annotation.Retry
      newFullyQualifiedTypeName: dev.reknit.Retry
  - org.openrewrite.java.ChangeType:
      oldFullyQualifiedTypeName: io.github.resilience4j.circuitbreaker.annotation.CircuitBreaker
      newFullyQualifiedTypeName: dev.reknit.CircuitBreaker
  - org.openrewrite.java.ChangeType:
      oldFullyQualifiedTypeName: io.github.resilience4j.ratelimiter.annotation.RateLimiter
      newFullyQualifiedTypeName: dev.reknit.RateLimit
  - org.openrewrite.java.ChangeType:
      oldFullyQualifiedTypeName: io.github.resilience4j.timelimiter.annotation.TimeLimiter
      newFullyQualifiedTypeName: dev.reknit.Timeout
  - org.openrewrite.java.ChangeType:
      oldFullyQualifiedTypeName: io.github.resilience4j.bulkhead.annotation.Bulkhead
      newFullyQualifiedTypeName: dev.reknit.Bulkhead
  - dev.reknit.internal.Prepare
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?x) (Bulkhead⟦\w+⟧\s*\([^()]*?)
        (?: \s*,\s* type\s*=\s* [\w.]*\bSEMAPHORE\b | (?<=\() \s* type\s*=\s* [\w.]*\bSEMAPHORE \s*,\s* )
      replace: '$1'
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: (?m)^import (?:static )?(?:dev\.reknit|io\.github\.resilience4j\.bulkhead\.annotation)\.Bulkhead\.Type\b.*\R
      replace: ""
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?x) (\R?[\x20\t]*) (@[\w.]++⟦\w++⟧ \s*\( [^()]*? \bname\s*=\s* "(?:\#|@|\$\{))
      replace: '$1@ReviewNameExpression⟨⟩$1$2'
  # Spring Retry's attempts ran inside Resilience4j's policies, and would now run around them.
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?x) (\R?[\x20\t]*) (@[\w.]*Retryable⟦\w++⟧)
      replace: '$1@ReviewOrderOfPolicies⟨⟩$1$2'
  # Moves a leading fallbackMethod to the end, for the next step.
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?x) (⟧\s*\(\s*) (fallbackMethod\s*=\s* (?:"\w+"|[\w.]+)) \s*,\s* ([^()]*?) (\s*\))
      replace: '$1$3, $2$4'
  # @Fallback surrounds all policies, so it can replace only the fallback of a method's outermost policy.
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?xs) (\R?[\x20\t]*)
        ( @(?:dev\.reknit\.)? (\w++) ⟦(?!(?:class|interface|record|enum)⟧) (\w++)⟧ \s*\( [^()]*? )
        \s*,\s* (fallbackMethod\s*=\s* (?:"\w+"|[\w.]+)) (?=\s*[,)])
        # No policy of the method or its class precedes this one in the table.
        (?! .* [@.](\w++) ⟦(?:\4|class|interface|record|enum)⟧ .* ␞ [^␞]* \b\6\b [^␞]* \b\3\b [^␞]* \z )
      replace: '$1@Fallback($5)$1$2'
  # Attributes that are left have no counterpart.
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?x) (\R?[\x20\t]*) (@[\w.]++⟦\w++⟧ \s*\( (?:[^()"]|"[^"]*+")*? \bfallbackMethod\s*=)
      replace: '$1@ReviewInnerFallback⟨⟩$1$2'
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?x) (\R?[\x20\t]*) (@[\w.]++⟦\w++⟧ \s*\( (?:[^()"]|"[^"]*+")*? \bTHREADPOOL\b)
      replace: '$1@ReviewThreadPool⟨⟩$1$2'
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?x) (\R?[\x20\t]*) (@[\w.]++⟦\w++⟧ \s*\( (?:[^()"]|"[^"]*+")*? \bconfiguration\s*=)
      replace: '$1@ReviewConfiguration⟨⟩$1$2'
  # Resilience4j repeats any call, whatever its HTTP method.
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?x) (\R?[\x20\t]*) (@(?:dev\.reknit\.)?Retry⟦)
      replace: '$1@Idempotent$1$2'
  - dev.reknit.internal.Finish
