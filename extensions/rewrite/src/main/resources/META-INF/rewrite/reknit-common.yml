# The steps that the migration recipes share.
#
# The stock recipes for Java can rename types and attributes, but cannot compute an attribute or move it to another
# annotation. Those steps therefore edit the text, between Prepare and Finish. Meanwhile a file has this form:
#
#     source ␞ copy of the source ␞ tables
#
# The copy lets a lookahead see the whole file from any position. Each annotation of a policy is tagged with the name of
# its method, as in @Retry⟦fetch⟧, or with the keyword of its type, as in @Retry⟦class⟧. Annotations of
# other advice have other brackets, as in @Cacheable⟪fetch⟫.
#
# A step that is not sure leaves code that does not compile: an annotation that does not exist, such as
# @ReviewCallOnThis⟨⟩. Finish replaces the brackets with its text in ReviewMark. The marks that need types are set earlier,
# by MarkDifferences.
---
type: specs.openrewrite.org/v1beta/recipe
name: dev.reknit.internal.Prepare
displayName: Prepare a file for text edits
description: A step of Reknit's migration recipes; do not run it alone.
recipeList:
  # Tags the annotations. Comments and literals are skipped.
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?xs) \G
        ( (?: [^@/"']++ | """.*?""" | "(?:[^"\\]++|\\.)*+" | '(?:[^'\\]|\\.)++' | //[^\n]*+ | /\*.*?\*/ | /
            | @ (?! (?:dev\.reknit\.|org\.springframework\.retry\.annotation\.)?
                    (?:Retry|Retryable|Recover|CircuitBreaker|RateLimit|Timeout|Bulkhead) \b
                  | (?:org\.springframework\.[\w.]+\.)?
                    (?:Cacheable|CachePut|CacheEvict|Caching|Repository|Validated) \b )
          )*+
          @ [\w.]++ )
        # The first word that precedes a parenthesis or declares a type
        (?= (?: """.*?""" | "(?:[^"\\]++|\\.)*+" | '(?:[^'\\]|\\.)++' | //[^\n]*+ | /\*.*?\*/ | \.\s*class\b
              | @(?=interface\b) | @[\w.]++ | (?!(?:class|interface|record|enum)\b) \w++ (?!\s*\() | [^\w"'@]
            )*+
            (\w++) )
      replace: $1⟦$2⟧
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: (Cacheable|CachePut|CacheEvict|Caching|Repository|Validated)⟦(\w+)⟧
      replace: $1⟪$2⟫
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: (?s)\A(.*)\z
      replace: $1␞$1␞Retry CircuitBreaker RateLimit Timeout Bulkhead 0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20
  # A call on this bypassed the proxy, and would now be guarded.
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?xs) (\R?[\x20\t]*) (@ [\w.]++ (?<!Recover) ⟦(\w++)⟧)
        (?! [^;]*? (?<!Recover) ⟦\3⟧ )
        # The method itself or, for a class, any public or protected method
        (?= (?: (?<=⟦class⟧) [^␞]*? \b(?:public|protected)\s (?!static\b) [^;(){}=]*? \b(\w++) \s*\( | )
            .* (?: (?: [=(,;{}!?:+\-*/&|)<%^\[] | [-\s]> | \b(?:return|else|throw|yield|assert|do)\s | //[^\n]*+\n
                     | \bthis\s*\. ) \s*+ (?:\3|\4) \s*\(
                 | \bthis\s*::\s* (?:\3|\4) \b ) )
      replace: $1@ReviewCallOnThis⟨⟩$1$2
  # Caching, exception translation and validation ran inside the policies, and would now run around them.
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?xs) (\R?[\x20\t]*) (@ [\w.]++ (?<!Recover) ⟦(\w++)⟧)
        (?! [^;]*? (?<!Recover) ⟦\3⟧ )
        (?= .* ⟪(?:class|interface)⟫ | .* (?<!Validated) ⟪\3⟫ | (?<=⟦class⟧|⟦interface⟧) .* (?<!Validated) ⟪ )
      replace: $1@ReviewOtherAdvice⟨⟩$1$2
---
type: specs.openrewrite.org/v1beta/recipe
name: dev.reknit.internal.Finish
displayName: Finish the text edits of a file
description: A step of Reknit's migration recipes; do not run it alone.
recipeList:
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: (?s)␞.*|[⟦⟪]\w+[⟧⟫]
      replace: ""
  # Each import goes to its alphabetical place among Reknit's.
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?xsm) \A (?=.*?(\R)) (?=.*backoff\ =\ Backoff\.) (?!.*import\ dev\.reknit\.Backoff;)
        (.*? ^(?=import\ dev\.reknit\.[A-Z]))
      replace: $2import dev.reknit.Backoff;$1
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?xsm) \A (?=.*?(\R)) (?=.*@Classify\() (?!.*import\ dev\.reknit\.Classify;)
        (.*? ^(?=import\ dev\.reknit\.[A-Z]) (?:import\ dev\.reknit\.(?:[AB]|Ci)\w*;\R)*+)
      replace: $2import dev.reknit.Classify;$1
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?xsm) \A (?=.*?(\R)) (?=.*@Fallback\() (?!.*import\ dev\.reknit\.Fallback;)
        (.*? ^(?=import\ dev\.reknit\.[A-Z]) (?:import\ dev\.reknit\.[A-E]\w*;\R)*+)
      replace: $2import dev.reknit.Fallback;$1
  - org.openrewrite.text.FindAndReplace:
      regex: true
      caseSensitive: true
      find: |-
        (?xsm) \A (?=.*?(\R)) (?=.*@Idempotent\b) (?!.*import\ dev\.reknit\.Idempotent;)
        (.*? ^(?=import\ dev\.reknit\.[A-Z]) (?:import\ dev\.reknit\.[A-H]\w*;\R)*+)
      replace: $2import dev.reknit.Idempotent;$1
  - dev.reknit.spring.internal.rewrite.ExplainMarks
