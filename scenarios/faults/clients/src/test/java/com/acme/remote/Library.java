package com.acme.remote;

import feign.AsyncFeign;
import feign.Feign;
import feign.RequestLine;
import feign.Retryer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.ConnectionPool;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okhttp3.ResponseBody;
import org.apache.hc.client5.http.async.methods.SimpleHttpRequest;
import org.apache.hc.client5.http.async.methods.SimpleHttpResponse;
import org.apache.hc.client5.http.async.methods.SimpleRequestBuilder;
import org.apache.hc.client5.http.classic.methods.HttpGet;
import org.apache.hc.client5.http.classic.methods.HttpPost;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.impl.async.CloseableHttpAsyncClient;
import org.apache.hc.client5.http.impl.async.HttpAsyncClients;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.core5.concurrent.FutureCallback;
import org.apache.hc.core5.util.TimeValue;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import retrofit2.Retrofit;
import retrofit2.http.GET;
import retrofit2.http.POST;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.async.SdkAsyncHttpClient;
import software.amazon.awssdk.http.nio.netty.NettyNioAsyncHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.S3BaseClientBuilder;
import software.amazon.awssdk.services.s3.S3Client;

/** The HTTP clients, configured as {@code docs/reference/http-client.md} says. */
@SuppressWarnings({"removal", "ImmutableEnumChecker"}) // RestTemplate is still common.
enum Library {
    JDK("the JDK's `HttpClient`", true, Jdk::new),
    REST_CLIENT("`RestClient`", false, Rest::new),
    REST_TEMPLATE("`RestTemplate`", false, Template::new),
    WEB_CLIENT("`WebClient`", true, Web::new),
    OKHTTP("OkHttp", true, Ok::new),
    RETROFIT("Retrofit", true, Retrofitted::new),
    FEIGN("Feign", true, Feigned::new),
    APACHE("Apache HttpClient 5", true, Apache::new),
    AWS("AWS SDK 2", true, Aws::new);

    final String title;
    final boolean hasAsynchronousCalls;
    final Function<URI, Client> clients;

    Library(String title, boolean hasAsynchronousCalls, Function<URI, Client> clients) {
        this.title = title;
        this.hasAsynchronousCalls = hasAsynchronousCalls;
        this.clients = clients;
    }

    record Jdk(URI uri) implements Client {
        @Override
        public Object get() throws Exception {
            return Backend.CLIENT.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofInputStream());
        }

        @Override
        public Object post() throws Exception {
            return Backend.CLIENT.send(order(), BodyHandlers.ofInputStream());
        }

        @Override
        public CompletionStage<?> getLater() {
            return Backend.CLIENT.sendAsync(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofInputStream());
        }

        @Override
        public CompletionStage<?> postLater() {
            return Backend.CLIENT.sendAsync(order(), BodyHandlers.ofInputStream());
        }

        private HttpRequest order() {
            return HttpRequest.newBuilder(uri)
                    .POST(BodyPublishers.ofString("order"))
                    .build();
        }
    }

    record Rest(URI uri) implements Client {
        static final RestClient REST = RestClient.builder()
                .requestFactory(new JdkClientHttpRequestFactory(Backend.CLIENT))
                .build();

        @Override
        public Object get() {
            return REST.get().uri(uri).retrieve().body(String.class);
        }

        @Override
        public Object post() {
            return REST.post().uri(uri).body("order").retrieve().body(String.class);
        }
    }

    record Template(URI uri) implements Client {
        static final RestTemplate TEMPLATE = new RestTemplate();

        @Override
        public Object get() {
            return TEMPLATE.getForObject(uri, String.class);
        }

        @Override
        public Object post() {
            return TEMPLATE.postForObject(uri, "order", String.class);
        }
    }

    record Web(URI uri) implements Client {
        static final WebClient WEB = WebClient.builder()
                .clientConnector(new JdkClientHttpConnector(Backend.CLIENT))
                .build();

        @Override
        public Object get() {
            return WEB.get().uri(uri).retrieve().bodyToMono(String.class).block();
        }

        @Override
        public Object post() {
            return WEB.post()
                    .uri(uri)
                    .bodyValue("order")
                    .retrieve()
                    .bodyToMono(String.class)
                    .block();
        }

        @Override
        public CompletionStage<?> getLater() {
            return WEB.get().uri(uri).retrieve().bodyToMono(String.class).toFuture();
        }

        @Override
        public CompletionStage<?> postLater() {
            return WEB.post()
                    .uri(uri)
                    .bodyValue("order")
                    .retrieve()
                    .bodyToMono(String.class)
                    .toFuture();
        }
    }

    record Ok(URI uri) implements Client {
        static final OkHttpClient HTTP = new OkHttpClient.Builder()
                .retryOnConnectionFailure(false)
                .connectionPool(new ConnectionPool(5, 200, TimeUnit.MILLISECONDS))
                .followRedirects(false)
                .build();

        @Override
        public Object get() throws IOException {
            return HTTP.newCall(request().build()).execute();
        }

        @Override
        public Object post() throws IOException {
            return HTTP.newCall(request().post(RequestBody.EMPTY).build()).execute();
        }

        @Override
        public CompletionStage<?> getLater() {
            return enqueue(request().build());
        }

        @Override
        public CompletionStage<?> postLater() {
            return enqueue(request().post(RequestBody.EMPTY).build());
        }

        private Request.Builder request() {
            return new Request.Builder().url(uri.toString());
        }

        private static CompletionStage<Response> enqueue(Request request) {
            CompletableFuture<Response> result = new CompletableFuture<>();
            HTTP.newCall(request).enqueue(new Callback() {
                @Override
                public void onResponse(Call call, Response response) {
                    if (!result.complete(response)) {
                        response.close();
                    }
                }

                @Override
                public void onFailure(Call call, IOException failure) {
                    result.completeExceptionally(failure);
                }
            });
            return result;
        }
    }

    record Retrofitted(Api api) implements Client {
        interface Api {
            @GET("/")
            retrofit2.Call<ResponseBody> get();

            @POST("/")
            retrofit2.Call<ResponseBody> post();

            @GET("/")
            CompletableFuture<ResponseBody> getLater();

            @POST("/")
            CompletableFuture<ResponseBody> postLater();
        }

        Retrofitted(URI uri) {
            this(new Retrofit.Builder()
                    .baseUrl(uri.toString())
                    .client(Ok.HTTP)
                    .build()
                    .create(Api.class));
        }

        @Override
        public Object get() throws IOException {
            return api.get().execute();
        }

        @Override
        public Object post() throws IOException {
            return api.post().execute();
        }

        @Override
        public CompletionStage<?> getLater() {
            return api.getLater();
        }

        @Override
        public CompletionStage<?> postLater() {
            return api.postLater();
        }
    }

    record Feigned(Api api, AsyncApi async) implements Client {
        static final feign.Request.Options OPTIONS =
                new feign.Request.Options(1, TimeUnit.MINUTES, 1, TimeUnit.MINUTES, false);

        interface Api {
            @RequestLine("GET /")
            String get();

            @RequestLine("POST /")
            String post(String body);
        }

        interface AsyncApi {
            @RequestLine("GET /")
            CompletableFuture<feign.Response> get();

            @RequestLine("POST /")
            CompletableFuture<String> post(String body);
        }

        Feigned(URI uri) {
            this(
                    Feign.builder()
                            .retryer(Retryer.NEVER_RETRY)
                            .options(OPTIONS)
                            .target(Api.class, uri.toString()),
                    AsyncFeign.builder()
                            .retryer(Retryer.NEVER_RETRY)
                            .options(OPTIONS)
                            .target(AsyncApi.class, uri.toString()));
        }

        @Override
        public Object get() {
            return api.get();
        }

        @Override
        public Object post() {
            return api.post("order");
        }

        @Override
        public CompletionStage<?> getLater() {
            return async.get();
        }

        @Override
        public CompletionStage<?> postLater() {
            return async.post("order");
        }
    }

    record Apache(URI uri) implements Client {
        static final CloseableHttpClient HTTP = HttpClients.custom()
                .setConnectionManager(PoolingHttpClientConnectionManagerBuilder.create()
                        .setDefaultConnectionConfig(ConnectionConfig.custom()
                                .setValidateAfterInactivity(TimeValue.ZERO_MILLISECONDS)
                                .build())
                        .build())
                .disableAutomaticRetries()
                .disableRedirectHandling()
                .build();
        static final CloseableHttpAsyncClient ASYNC = HttpAsyncClients.custom()
                .disableAutomaticRetries()
                .disableRedirectHandling()
                .build();

        static {
            ASYNC.start();
        }

        @Override
        public Object get() throws IOException {
            return HTTP.executeOpen(null, new HttpGet(uri), null);
        }

        @Override
        public Object post() throws IOException {
            return HTTP.executeOpen(null, new HttpPost(uri), null);
        }

        @Override
        public CompletionStage<?> getLater() {
            return execute(SimpleRequestBuilder.get(uri).build());
        }

        @Override
        public CompletionStage<?> postLater() {
            return execute(SimpleRequestBuilder.post(uri).build());
        }

        private static CompletionStage<?> execute(SimpleHttpRequest request) {
            CompletableFuture<SimpleHttpResponse> result = new CompletableFuture<>();
            ASYNC.execute(request, new FutureCallback<>() {
                @Override
                public void completed(SimpleHttpResponse response) {
                    result.complete(response);
                }

                @Override
                public void failed(Exception failure) {
                    result.completeExceptionally(failure);
                }

                @Override
                public void cancelled() {
                    result.cancel(false);
                }
            });
            return result;
        }
    }

    /** Credentials, region, profile and proxy are fixed, so that the SDK asks nobody for them. */
    record Aws(S3Client s3, S3AsyncClient async) implements Client {
        static final SdkHttpClient HTTP = Apache5HttpClient.builder()
                .connectionMaxIdleTime(Duration.ofMillis(200))
                .proxyConfiguration(software.amazon.awssdk.http.apache5.ProxyConfiguration.builder()
                        .useEnvironmentVariableValues(false)
                        .useSystemPropertyValues(false)
                        .build())
                .build();
        static final SdkAsyncHttpClient NETTY = NettyNioAsyncHttpClient.builder()
                .proxyConfiguration(software.amazon.awssdk.http.nio.netty.ProxyConfiguration.builder()
                        .useEnvironmentVariableValues(false)
                        .useSystemPropertyValues(false)
                        .build())
                .build();

        Aws(URI uri) {
            this(
                    configure(S3Client.builder(), uri).httpClient(HTTP).build(),
                    configure(S3AsyncClient.builder(), uri).httpClient(NETTY).build());
        }

        private static <B extends S3BaseClientBuilder<B, ?>> B configure(B builder, URI uri) {
            return builder.endpointOverride(uri)
                    .forcePathStyle(true)
                    .region(Region.US_EAST_1)
                    .defaultsMode(DefaultsMode.LEGACY)
                    .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create("test", "test")))
                    .overrideConfiguration(settings -> settings.retryStrategy(AwsRetryStrategy.doNotRetry())
                            .defaultProfileFile(ProfileFile.aggregator().build()));
        }

        @Override
        public Object get() {
            return s3.getObjectAsBytes(request -> request.bucket("stock").key("list"));
        }

        @Override
        public Object post() {
            return s3.createMultipartUpload(request -> request.bucket("stock").key("list"));
        }

        @Override
        public CompletionStage<?> getLater() {
            return async.getObject(request -> request.bucket("stock").key("list"), AsyncResponseTransformer.toBytes());
        }

        @Override
        public CompletionStage<?> postLater() {
            return async.createMultipartUpload(
                    request -> request.bucket("stock").key("list"));
        }
    }
}
