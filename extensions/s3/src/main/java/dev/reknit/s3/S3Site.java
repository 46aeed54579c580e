package dev.reknit.s3;

import dev.reknit.runtime.shipping.Site;
import dev.reknit.runtime.shipping.SiteAddress;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.ResponseBytes;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * A site below a prefix of a bucket. The address names the endpoint, region and credentials. No other host is
 * contacted, unless the address selects a credentials provider that contacts one.
 *
 * <p>The server has to honour {@code If-None-Match} when an object is put.
 */
final class S3Site implements Site {
    static final String ENDPOINT = "endpoint";
    static final String REGION = "region";
    static final String PROVIDER = "credentialsProvider";
    static final String CREDENTIALS = "credentials";

    private static final int FORBIDDEN = 403;
    private static final int PRECONDITION_FAILED = 412;
    private static final int RANGE_NOT_SATISFIABLE = 416;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /** Bounds a whole request, since a socket timeout does not end a blocked write. */
    private static final Duration LONGEST_REQUEST = Duration.ofMinutes(5);

    private final SiteAddress address;
    private final String bucket;
    private final String prefix;
    private final S3Client client;

    S3Site(SiteAddress address) {
        this.address = address;
        bucket = address.uri().getAuthority();
        String path = address.uri().getPath().replaceAll("^/+|/+$", "");
        prefix = path.isEmpty() ? "" : path + "/";
        String endpoint = address.required(ENDPOINT, "https://s3.example.com");
        if (!endpoint.matches("https?://[^/@]+(/.*)?")) {
            throw new IllegalArgumentException(
                    "the endpoint is not a server URL; allowed: https://HOST[:PORT], or http://…");
        }
        Region region = Region.of(address.required(REGION, "us-east-1"));

        client = S3Client.builder()
                .endpointOverride(URI.create(endpoint))
                .region(region)
                .credentialsProvider(provider(address))
                .defaultsMode(DefaultsMode.STANDARD)
                .overrideConfiguration(all ->
                        all.defaultProfileFile(ProfileFile.aggregator().build()).apiCallAttemptTimeout(LONGEST_REQUEST))
                // These options work with S3-compatible servers of other vendors; shipments have their own checksums.
                .serviceConfiguration(s3 -> s3.pathStyleAccessEnabled(true).chunkedEncodingEnabled(false))
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .httpClientBuilder(UrlConnectionHttpClient.builder()
                        .proxyConfiguration(proxy -> proxy.useEnvironmentVariablesValues(false))
                        .connectionTimeout(TIMEOUT)
                        .socketTimeout(TIMEOUT))
                .build();
    }

    private static AwsCredentialsProvider provider(SiteAddress address) {
        Path file = address.file(CREDENTIALS);
        String name = address.parameters().get(PROVIDER);
        if (name == null) {
            AwsCredentials _ = credentials(file);
            return () -> credentials(file);
        }
        if (file != null) {
            throw new IllegalArgumentException(
                    "the address has both " + CREDENTIALS + " and " + PROVIDER + "; remove one");
        }
        return CredentialsProviders.named(name);
    }

    /** Reads the credentials. That is done for each request, so that they can be rotated while the application runs. */
    private static AwsCredentials credentials(@Nullable Path file) {
        Map<String, String> values = file == null ? System.getenv() : values(file);
        String id = values.getOrDefault("AWS_ACCESS_KEY_ID", "");
        String secret = values.getOrDefault("AWS_SECRET_ACCESS_KEY", "");
        String session = values.getOrDefault("AWS_SESSION_TOKEN", "");
        if (id.isEmpty() || secret.isEmpty()) {
            throw new IllegalArgumentException(
                    "there are no credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in "
                            + (file == null
                                    ? "the environment, or in a file: &credentials=FILE; or use an IAM role: &credentialsProvider=default"
                                    : file));
        }
        return session.isEmpty()
                ? AwsBasicCredentials.create(id, secret)
                : AwsSessionCredentials.create(id, secret, session);
    }

    private static Map<String, String> values(Path file) {
        Map<String, String> values = new HashMap<>();
        try {
            for (String line : Files.readAllLines(file)) {
                String[] pair = line.split("=", 2);
                String name = pair[0].strip().toUpperCase(Locale.ROOT);
                if (pair.length == 2 && name.startsWith("AWS_") && values.put(name, pair[1].strip()) != null) {
                    throw new IllegalArgumentException(file + " has " + name + " twice; name a file with one profile");
                }
            }
            return values;
        } catch (IOException e) {
            // The message omits a relative path, because the value may be the secret itself instead of a file name.
            throw new IllegalArgumentException("credentials=" + (file.isAbsolute() ? file : "…") + " cannot be read: "
                    + e.getClass().getSimpleName() + "; name a file that this user can read");
        }
    }

    @Override
    public boolean create(String name, byte[] bytes) throws IOException {
        try {
            client.putObject(
                    put -> put.bucket(bucket)
                            .key(prefix + name)
                            .contentMD5(md5(bytes))
                            .ifNoneMatch("*"),
                    RequestBody.fromBytes(bytes));
            return true;
        } catch (SdkException e) {
            if (status(e) == PRECONDITION_FAILED) {
                return false;
            }
            throw failed(e);
        }
    }

    @Override
    public void replace(String name, byte[] bytes) throws IOException {
        try {
            client.putObject(
                    put -> put.bucket(bucket).key(prefix + name).contentMD5(md5(bytes)), RequestBody.fromBytes(bytes));
        } catch (SdkException e) {
            throw failed(e);
        }
    }

    /**
     * Returns the value of {@code Content-MD5}, or null if the JVM has no MD5, as in some FIPS configurations. A bucket
     * with Object Lock demands a checksum, and some compatible servers reject the {@code x-amz-checksum-} headers.
     */
    private static @Nullable String md5(byte[] bytes) {
        try {
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("MD5").digest(bytes));
        } catch (NoSuchAlgorithmException disabled) {
            return null;
        }
    }

    @Override
    public byte @Nullable [] read(String name) throws IOException {
        ResponseBytes<GetObjectResponse> object = get(name, null);
        return object == null ? null : object.asByteArrayUnsafe();
    }

    @Override
    public byte @Nullable [] readRange(String name, long offset, int length) throws IOException {
        ResponseBytes<GetObjectResponse> object = get(name, "bytes=" + offset + "-" + (offset + length - 1));
        if (object == null) {
            return null;
        }
        byte[] bytes = object.asByteArrayUnsafe();
        // HTTP allows a server or proxy to ignore the range.
        return object.response().contentRange() != null
                ? bytes
                : Arrays.copyOfRange(
                        bytes, (int) Math.min(offset, bytes.length), (int) Math.min(offset + length, bytes.length));
    }

    private @Nullable ResponseBytes<GetObjectResponse> get(String name, @Nullable String range) throws IOException {
        try {
            ResponseBytes<GetObjectResponse> object = client.getObjectAsBytes(
                    get -> get.bucket(bucket).key(prefix + name).range(range));
            // HttpURLConnection treats a closed connection as the end of the body.
            Long announced = object.response().contentLength();
            int received = object.asByteArrayUnsafe().length;
            if (announced != null && received < announced) {
                throw new IOException(
                        "the connection was closed after " + received + " of " + announced + " bytes of " + name);
            }
            return object;
        } catch (NoSuchKeyException none) {
            return null;
        } catch (SdkException e) {
            if (status(e) == RANGE_NOT_SATISFIABLE) {
                return ResponseBytes.fromByteArray(GetObjectResponse.builder().build(), new byte[0]);
            }
            throw failed(e);
        }
    }

    @Override
    public List<String> list() throws IOException {
        return List.copyOf(sizes().keySet());
    }

    @Override
    public Map<String, Long> sizes() throws IOException {
        try {
            Map<String, Long> sizes = new HashMap<>();
            boolean isTruncated = false;
            for (ListObjectsV2Response page : client.listObjectsV2Paginator(
                    list -> list.bucket(bucket).prefix(prefix).delimiter("/"))) {
                page.contents().forEach(each -> sizes.put(each.key().substring(prefix.length()), each.size()));
                isTruncated = Boolean.TRUE.equals(page.isTruncated());
            }
            if (isTruncated) {
                throw new IOException("the server truncated the listing after " + sizes.size()
                        + " objects, without a continuation token; use a server that supports ListObjectsV2");
            }
            sizes.remove(""); // The marker of the folder itself.
            return sizes;
        } catch (SdkException e) {
            throw failed(e);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            client.deleteObject(delete -> delete.bucket(bucket).key(prefix + name));
        } catch (SdkException e) {
            throw failed(e);
        }
    }

    private static int status(SdkException failure) {
        return failure instanceof S3Exception refused ? refused.statusCode() : 0;
    }

    private IOException failed(SdkException failure) {
        String remedy = status(failure) == FORBIDDEN
                ? "; give credentials that may list, get, put and delete in " + bucket
                : "";
        return new IOException(failure.getMessage() + remedy, failure);
    }

    @Override
    public void close() {
        client.close();
    }

    @Override
    public String toString() {
        return address.toString();
    }
}
