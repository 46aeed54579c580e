package dev.reknit.runtime.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UrlSecretsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        code: 503 for URL: http://api/rates?api_key=S3           | code: 503 for URL: http://api/rates?api_key=***
        during [GET] to [http://api/a?key=S3] [Api#a()]: [busy]  | during [GET] to [http://api/a?key=***] [Api#a()]: [busy]
        GET https://api/a?appid=S3&day=1 failed: reset           | GET https://api/a?appid=***&day=*** failed: reset
        illegal character: http://api/a?q=b c&sig=S3== at 7      | illegal character: http://api/a?q=*** c&sig=*** at 7
        (GET /v1/a?token=S3), retrying                           | (GET /v1/a?token=***), retrying
        (http://api/a?token=S3), retrying                        | (http://api/a?token=***), retrying
        {"url":"http://api/a#access_token=S3","status":503}      | {"url":"http://api/a#access_token=***","status":503}
        to https://ann:S3@api/a, by bob@example.com              | to https://ann:***@api/a, by bob@example.com
        to https://hooks.example.com:443/T1/S3S3S3S3S3S3S3S3/send | to https://hooks.example.com:443/T1/***/send
        to https://S3@api/a failed                               | to https://***@api/a failed
        no driver for jdbc:sqlserver://db;password=S3;x=1 found  | no driver for jdbc:sqlserver://db;password=***;x=1 found
        no driver for jdbc:oracle:thin:ann/S3@db:1521 found      | no driver for jdbc:oracle:thin:ann/***@db:1521 found
        """)
    void secret_isMaskedAndTheRestStays(String text, String expected) {
        assertThat(UrlSecrets.mask(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "java.io.IOException: no account for ann@example.com",
                "Order[key=7, author=Ann] is invalid: a & b = c?",
                "http://api:8080/rates/EUR failed, status=503"
            })
    void textWithoutASecret_isUnchanged(String text) {
        assertThat(UrlSecrets.mask(text)).isEqualTo(text);
    }
}
