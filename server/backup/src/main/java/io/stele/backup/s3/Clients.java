package io.stele.backup.s3;

import io.stele.protocol.HostAndPort;
import io.stele.protocol.Secrets;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * The library's clients. Each is built at its first use, because finding the region may wait for the network. They hold
 * no thread or connection while unused, and need no closing.
 */
final class Clients {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration COPY_READ_TIMEOUT = Duration.ofMinutes(15);

    /** Added to the read timeout for a whole attempt. It ends a write to a server that has stopped reading. */
    private static final Duration SEND_TIMEOUT = Duration.ofMinutes(2);

    private final S3Location location;
    private final int attemptCount;
    private final Connections connections;
    private final Credentials credentials;
    private S3Client ordinary;
    private S3Client patient;

    Clients(S3Location location, int attemptCount, Map<String, String> environment) {
        connections = new Connections(environment);
        credentials = new Credentials(environment, () -> connections.client(READ_TIMEOUT));
        this.location = location;
        this.attemptCount = attemptCount;
    }

    synchronized S3Client ordinary() {
        if (ordinary == null) {
            ordinary = build(READ_TIMEOUT);
        }
        return ordinary;
    }

    /** The deadline of one attempt to send a body. */
    static Consumer<AwsRequestOverrideConfiguration.Builder> timeoutFor(int bodyLength) {
        return request -> request.apiCallAttemptTimeout(
                READ_TIMEOUT.plus(SEND_TIMEOUT).plus(Connections.slowestTransfer(bodyLength)));
    }

    /** What must not appear in a message. */
    Secrets secrets() {
        return credentials.secrets();
    }

    /** For the calls during which the server assembles or copies a long object. */
    synchronized S3Client patient() {
        if (patient == null) {
            patient = build(COPY_READ_TIMEOUT);
        }
        return patient;
    }

    static Thread daemon(Runnable task) {
        Thread thread = new Thread(task, "stele-backup-s3");
        thread.setDaemon(true);
        return thread;
    }

    private S3Client build(Duration readTimeout) {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, Clients::daemon);
        timer.setKeepAliveTime(1, TimeUnit.MINUTES);
        timer.allowCoreThreadTimeOut(true);
        timer.setRemoveOnCancelPolicy(true);
        S3ClientBuilder builder = S3Client.builder()
                .httpClient(connections.client(readTimeout))
                .credentialsProvider(credentials)
                // Uploads carry Content-MD5, which every vendor checks. Many refuse trailing checksums.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .addPlugin(LegacyMd5Plugin.create())
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false).expectContinueEnabled(false))
                .overrideConfiguration(client -> client.retryStrategy(retries())
                        .scheduledExecutorService(timer)
                        .apiCallAttemptTimeout(readTimeout.plus(SEND_TIMEOUT)));
        if (location.endpoint() != null) {
            // Other vendors rarely have a host name for each bucket, and most accept any region.
            Region region = new AwsRegionProviderChain(
                            new SystemSettingsRegionProvider(), new AwsProfileRegionProvider(), () -> Region.US_EAST_1)
                    .getRegion();
            useEndpoint(builder.forcePathStyle(true).region(region), location.endpoint());
        }
        return builder.build();
    }

    /** The library loses a host name that {@link URI} rejects, so each request gets that name before it is signed. */
    private static void useEndpoint(S3ClientBuilder builder, URI endpoint) {
        if (endpoint.getHost() != null) {
            builder.endpointOverride(endpoint);
            return;
        }
        HostAndPort named = HostAndPort.of(endpoint);
        ExecutionInterceptor renaming = new ExecutionInterceptor() {
            @Override
            public SdkHttpRequest modifyHttpRequest(Context.ModifyHttpRequest context, ExecutionAttributes attributes) {
                return context.httpRequest().toBuilder()
                        .host(named.host())
                        .port(named.port())
                        .build();
            }
        };
        builder.endpointOverride(URI.create(endpoint.getScheme() + "://host.invalid" + endpoint.getRawPath()))
                .overrideConfiguration(builder.overrideConfiguration().toBuilder()
                        .addExecutionInterceptor(renaming)
                        .build());
    }

    /** Exponential backoff with jitter, which is longer after SlowDown. S3 also asks to retry a write conflict. */
    private RetryStrategy retries() {
        return AwsRetryStrategy.standardRetryStrategy().toBuilder()
                .maxAttempts(attemptCount)
                .circuitBreakerEnabled(false) // callers back off, and its message would hide the server's
                .retryOnException(failure ->
                        failure instanceof S3Exception s3 && Refusal.codeOf(s3).equals("ConditionalRequestConflict"))
                .build();
    }
}
