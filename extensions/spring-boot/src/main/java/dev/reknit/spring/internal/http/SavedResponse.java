package dev.reknit.spring.internal.http;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.ClientHttpResponse;

/** A copy of a failed response that holds no connection. Its components implement the getters of the interface. */
record SavedResponse(HttpStatusCode getStatusCode, String getStatusText, HttpHeaders getHeaders, byte[] content)
        implements ClientHttpResponse {
    static ClientHttpResponse of(ClientHttpResponse response) throws IOException {
        return new SavedResponse(
                response.getStatusCode(),
                response.getStatusText(),
                response.getHeaders(),
                HttpCall.errorBody(response::getBody));
    }

    @Override
    public InputStream getBody() {
        return new ByteArrayInputStream(content);
    }

    @Override
    public void close() {}
}
