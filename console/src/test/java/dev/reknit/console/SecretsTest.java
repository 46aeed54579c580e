package dev.reknit.console;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecretsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            no route to https://ann:s3cr3t@db.invalid/a now | no route to https://ann:***@db.invalid/a now
            jdbc:postgresql:shop?password=s3cr3t&ssl=true   | jdbc:postgresql:shop?password=***&ssl=true
            jdbc:oracle:thin:ann/s3cr3t@db                  | jdbc:oracle:thin:ann/***@db
            https://db.invalid/?sig=s3cr3t attempt=2        | https://db.invalid/?sig=*** attempt=2
            Authorization: Basic s3cr3t failed              | Authorization: Basic *** failed
            sent Bearer s3cr3t                              | sent Bearer ***
            {"api_key": "s3 \\" cr3t", "n": 1}              | {"api_key": ***, "n": 1}
            DB_PASSWORD='s3 cr3t' n=1                       | DB_PASSWORD=*** n=1
            https://s3cr3t@git.invalid/a                    | https://***@git.invalid/a
            {"a":"https://db.invalid","pwd":"s3@cr3t"}      | {"a":"https://db.invalid","pwd":***}
            {"a":"https://db.invalid","to":"ann@b"}         | {"a":"https://db.invalid","to":"ann@b"}
            password   =  s3cr3t                            | password   =  ***
            Authorization: Token s3cr3t                     | Authorization: ***
            Authorization=[Basic s3cr3t] n=1                | Authorization=*** n=1
            Cookie: a=1; sid=s3cr3t                         | Cookie: ***
            "tokens": ["a", "s3cr3t"]                       | "tokens": ***
            "credentials": {"ann": "s3cr3t"}                | "credentials": ***
            \\"pwd\\": \\"s3 cr3t\\" n=1                    | \\"pwd\\": *** n=1
            key=main method=Tokens.get() author=ann         | key=main method=Tokens.get() author=ann
            """)
    void text_losesOnlyItsSecrets(String text, String masked) {
        assertThat(Secrets.mask(text)).isEqualTo(masked);
    }

    @Test
    void longText_isMaskedBeforeItIsTruncated() {
        String text = "x".repeat(1980) + " https://a:s3cr3t-s3cr3t@db.invalid " + "y".repeat(1 << 20);
        assertThat(Secrets.mask(text))
                .doesNotContain("s3")
                .hasSizeLessThan(2100)
                .endsWith(" characters)");
    }
}
