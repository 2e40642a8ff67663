package io.stele.backup.s3;

import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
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
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration COPY_READ_TIMEOUT = Duration.ofMinutes(15);

    /** Added to the read timeout for a whole attempt. It ends a write to a server that has stopped reading. */
    private static final Duration SEND_TIMEOUT = Duration.ofMinutes(2);

    private final S3Location location;
    private final int attemptCount;
    private S3Client ordinary;
    private S3Client patient;

    Clients(S3Location location, int attemptCount) {
        this.location = location;
        this.attemptCount = attemptCount;
    }

    synchronized S3Client ordinary() {
        if (ordinary == null) {
            ordinary = build(READ_TIMEOUT);
        }
        return ordinary;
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
                .httpClientBuilder(UrlConnectionHttpClient.builder()
                        .connectionTimeout(CONNECT_TIMEOUT)
                        .socketTimeout(readTimeout))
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
            builder.endpointOverride(location.endpoint()).forcePathStyle(true).region(region);
        }
        return builder.build();
    }

    /** Exponential backoff with jitter, which is longer after SlowDown. S3 also asks to retry a write conflict. */
    private RetryStrategy retries() {
        return AwsRetryStrategy.standardRetryStrategy().toBuilder()
                .maxAttempts(attemptCount)
                .retryOnException(failure ->
                        failure instanceof S3Exception s3 && Refusal.codeOf(s3).equals("ConditionalRequestConflict"))
                .build();
    }
}
