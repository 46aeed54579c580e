# Migrates from Spring Retry. reknit-common.yml explains the text edits. Here, ⊣ marks the end of the attributes of a
# @Retryable, so a position is among them if [^⟦⊣]*⊣ follows.
---
type: specs.openrewrite.org/v1beta/recipe
name: dev.reknit.FromSpringRetry
displayName: Migrate from Spring Retry to Reknit
description: >-
  Translates `@Retryable` and `@Recover`, and replaces the dependency with Reknit's starter, extensions and plugin.
  Code that needs a decision is marked, and no longer compiles.
recipeList:
  - dev.reknit.spring.internal.rewrite.MarkDifferences:
      library: SPRING_RETRY
  - dev.reknit.internal.SpringRetryAnnotations
  # Other libraries may bring Spring Retry, and an annotation that is left would then compile and do nothing.
  - org.openrewrite.text.FindAndReplace:
      filePattern: "**/*.java;**/*.kt;**/*.groovy"
      regex: true
      caseSensitive: true
      find: (?m)^import org\.springframework\.retry\.annotation\.[\w*]+;?\R|\borg\.springframework\.retry\.annotation\.
      replace: ""
  - dev.reknit.spring.internal.rewrite.MigrateBuild:
      library: SPRING_RETRY
---
type: specs.openrewrite.org/v1beta/recipe
name: dev.reknit.internal.SpringRetryAnnotations
displayName: Replace Spring Retry's annotations
description: A step of Reknit's migration recipes; do not run it alone.
preconditions:
  - org.openrewrite.FindSourceFiles:
      filePattern: "**/*.java"
  - org.openrewrite.java.search.HasType:
      fullyQualifiedTypeName: org.springframework.retry.annotation.*
recipeList:
  - org.openrewrite.java.RemoveAnnotation:
      annotationPattern: "@org.springframework.retry.annotation.EnableRetry"
  - org.openrewrite.java.ChangeAnnotationAttributeName:
      annotationType: org.springframework.retry.annotation.Retryable
      oldAttributeName: value
      newAttributeName: retryOn
  - org.openrewrite.java.ChangeAnnotationAttributeName:
      annotationType: org.springframework.retry.annotation.Retryable
      oldAttributeName: include
      newAttributeName: retryOn
  - org.openrewrite.java.ChangeAnnotationAttributeName:
      annotationType: org.springframework.retry.annotation.Retryable
      oldAttributeName: retryFor
      newAttributeName: retryOn
  - org.openrewrite.java.ChangeAnnotationAttributeName:
      annotationType: org.springframework.retry.annotation.Retryable
      oldAttributeName: exclude
      newAttributeName: abortOn
  - org.openrewrite.java.ChangeAnnotationAttributeName:
      annotationType: org.springframework.retry.annotation.Retryable
      oldAttributeName: noRetryFor
      newAttributeName: abortOn
  - org.openrewrite.java.ChangeAnnotationAttributeName:
      annotationType: org.springframework.retry.annotation.Backoff
      oldAttributeName: value
      newAttributeName: delay
  # The name stays until the last step, to tell these annotations from those that were already Reknit's.
  - org.openrewrite.java.ChangeType:
      oldFullyQualifiedTypeName: org.springframework.retry.annotation.Retryable
      newFullyQualifiedTypeName: dev.reknit.Retryable
  - dev.reknit.internal.Prepare
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?x) (Retryable⟦\w++⟧)
        (?: \s*\( ( (?: [^()"\s]++ | \s++(?!\)) | "(?:[^"\\]++|\\.)*+" | \( (?:[^()"]++|"(?:[^"\\]++|\\.)*+")*+ \) )*+ ) \s*\)
          | (?!\s*\() )
      replace: '$1($2⊣)'
  # Subtracts one from a small number by the table, and from any other value in the code.
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?xs) \bmaxAttempts\s*=\s* (\d++) (?=\s*[,⊣]) (?=[^⟦⊣]*⊣) (?= .*␞ [^␞]* \b(\d++)\ \1\b [^␞]* \z )
      replace: 'maxRetries = $2'
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?x) \bmaxAttempts\s*=\s* ((?!0\b)[\w.]++) (?=\s*[,⊣]) (?=[^⟦⊣]*⊣)
      replace: 'maxRetries = $1 - 1'
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?x) (Retryable⟦\w++⟧\( (?![^⊣]*\bmax(?:Attempts|Retries)) [^⟦⊣]*) ⊣
      replace: '$1, maxRetries = 2⊣'
  # Spring Retry reads delay = 0 as one second, a maxDelay without a multiplier as a random delay, and a maxDelay that
  # equals the delay as 30 seconds. Such a @Backoff stays.
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?x) \bbackoff\s*=\s* @Backoff\s*\(\s*
        (?! [^)]* \bdelay\s*=\s* 0[lL]?\b )
        (?: (?=[^)]*\bmultiplier\b) | (?![^)]*\bmaxDelay\b) )
        (?! (?=[^)]*\bdelay\s*=\s*([\w.]+?)[lL]?\s*[,)]) [^)]* \bmaxDelay\s*=\s* \1[lL]?\b )
        (?! (?![^)]*\bdelay\b) [^)]* \bmaxDelay\s*=\s* 1_?000[lL]?\b )
        ( (?: (?:delay|multiplier|maxDelay) \s*=\s* [^,()"=]+? (?:,\s*|(?=\s*\))) )++ ) \s*\) (?=[^⟦⊣]*⊣)
      replace: '$2'
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?x) \bmultiplier\s*= (?=[^⟦⊣()]*⊣)
      replace: 'backoff = Backoff.EXPONENTIAL, factor ='
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?x) (Retryable⟦\w++⟧\( (?![^⊣]*(?:\bdelay\s*=|@Backoff)) [^⟦⊣]*) ⊣
      replace: '$1, delay = 1000⊣'
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?x) (Retryable⟦\w++⟧\( (?=[^⊣]*\bfactor\s*=) (?![^⊣]*\bmaxDelay\b) [^⟦⊣]*) ⊣
      replace: '$1, maxDelay = 30_000⊣'
  # A file's only @Recover method serves all its methods. The build rejects it if its signature does not fit.
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?x) (Retryable⟦(?!(?:class|interface|record|enum)⟧)\w++⟧\( (?![^⊣]*\brecover\s*=) [^⟦⊣]*) ⊣
        (?= [^␞]*␞ (?:(?!@Recover⟦)[^␞])*+ @Recover⟦(\w++)⟧ (?![^␞]*@Recover⟦) )
      replace: '$1, recover = "$2"⊣'
  # Moves the exception from the first parameter to the last. The build verifies the signature.
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?xs) (@Recover⟦(\w++)⟧ [^;]*? \b\2\s*\(\s*)
        ((?:final\s+)? [\w.]*(?:Exception|Throwable|Error) \s+\w++) \s*,\s*
        ( (?: [^()\s]++ | \s++(?!\)) | \([^()]*\) )++ ) (?<!\.\.\.) (\s*\))
      replace: '$1$4, $3$5'
  # @Recover goes, but its tag stays, if it is the only one, or if each @Retryable names its own.
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?xs) \R?[\x20\t]* @Recover⟦(\w++)⟧
        (?= [^␞]*␞ (?! .* Retryable⟦(?:class|interface|record|enum)⟧ )
            (?: (?= .* \brecover\s*=\s*"\1" ) (?! .* Retryable⟦\w++⟧\( (?![^⊣]*\brecover\s*=) )
              | (?= .* Retryable⟦ ) (?! .* @Recover⟦ .* @Recover⟦ ) ) )
      replace: '⟦$1⟧'
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?x) (⟧\(\s*) (recover\s*=\s*"\w+") \s*,\s* ([^⟦⊣]*) ⊣
      replace: '$1$3, $2⊣'
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?xs) (\R?[\x20\t]*) (@[\w.]*Retryable⟦(?!(?:class|interface|record|enum)⟧)\w++⟧ [^⟦⊣]*?)
        \s*,\s* recover\s*=\s* "(\w++)" (?=[^⟦⊣]*⊣) (?= .* ⟦\3⟧ )
      replace: '$1@Fallback(fallbackMethod = "$3")$1$2'
  # What is left has no counterpart.
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?x) (\R?[\x20\t]*) (@[\w.]*Retryable⟦\w++⟧)
        (?= (?:[^"⊣]|"(?:[^"\\]++|\\.)*+")*?
            (?: @[\w.]*Backoff\b | \b(?:\w+Expression|maxAttempts|stateful|label|listeners|interceptor|notRecoverable)\s*= ) )
      replace: '$1@ReviewAttributes⟨⟩$1$2'
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?x) (\R?[\x20\t]*) (@[\w.]*Recover⟦)
      replace: '$1@ReviewRecover⟨⟩$1$2'
  # Spring Retry's attempts ran inside Resilience4j's policies, and would now run around them.
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?xs) (\R?[\x20\t]*) (@[\w.]*Retryable⟦(\w++)⟧)
        (?= .* (?:CircuitBreaker|RateLimit|Timeout|Bulkhead)⟦(?:\3|class)⟧ )
      replace: '$1@ReviewOrderOfPolicies⟨⟩$1$2'
  # If both lists match, Spring Retry prefers the outermost exception and the nearest class, and Reknit abortOn.
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?x) (\R?[\x20\t]*) (@[\w.]*Retryable⟦\w++⟧) (?=[^⊣]*\bretryOn\b) (?=[^⊣]*\babortOn\b)
      replace: '$1@ReviewExceptionLists⟨⟩$1$2'
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?x) (\R?[\x20\t]*) (@[\w.]*Retryable⟦\w++⟧) (?=[^⊣]*\b(?:retryOn|abortOn)\b)
      replace: '$1@Classify(causes = true)$1$2'
  # Spring Retry repeats any call, whatever its HTTP method, without jitter or a time limit.
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?x) (\R?[\x20\t]*) (@[\w.]*Retry)able⟦\w++⟧\( (?:,\s*)? ([^⟦⊣]*) ⊣
      replace: '$1@Idempotent$1$2($3, jitter = 0, maxDuration = 0'
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        import dev\.reknit\.Retryable;
      replace: 'import dev.reknit.Retry;'
  - dev.reknit.internal.Finish
