package io.stele.backup.s3;

import io.stele.backup.IoFailures;
import io.stele.backup.RefusedException;
import io.stele.transport.Secrets;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkServiceException;
import software.amazon.awssdk.http.HttpStatusCode;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.utils.Lazy;

/**
 * The library's sources of credentials, in its order. Its own chain reports all their failures in one line, where that
 * of the source which the operator has set up is lost, and it reaches the token service without our proxy and CA.
 */
final class Credentials implements AwsCredentialsProvider {
    private static final Pattern PRINTABLE = Pattern.compile("[!-~]*");

    /** {@code isSetUp}: whether the operator meant it to be used. It is built at its first use. */
    private record Source(String name, boolean isSetUp, Lazy<AwsCredentialsProvider> provider) {
        static Source of(String name, boolean isSetUp, Supplier<AwsCredentialsProvider> provider) {
            return new Source(name, isSetUp, new Lazy<>(provider));
        }
    }

    private final Map<String, String> environment;
    private final Supplier<SdkHttpClient> http;
    private List<Source> sources;
    private Source used;
    private volatile AwsCredentials current;

    Credentials(Map<String, String> environment, Supplier<SdkHttpClient> http) {
        this.environment = environment;
        this.http = http;
    }

    /** Those of the environment, and the credentials in use, wherever they came from. */
    Secrets secrets() {
        AwsCredentials known = current;
        Secrets secrets = Secrets.of(environment, List.of());
        return known == null ? secrets : secrets.and(known.secretAccessKey()).and(tokenOf(known));
    }

    @Override
    public synchronized AwsCredentials resolveCredentials() {
        sources = sources == null ? sources() : sources;
        List<String> causes = new ArrayList<>();
        boolean isPassing = false;
        for (Source source : used == null ? sources : List.of(used)) {
            try {
                current = source.provider.getValue().resolveCredentials();
            } catch (RuntimeException e) {
                if (source.isSetUp || used != null) {
                    causes.add("cannot get credentials from " + source.name + ": " + textOf(e));
                    isPassing |= used != null || isPassing(e);
                }
                continue;
            }
            requirePrintable(source, "access key ID", current.accessKeyId());
            requirePrintable(source, "session token", tokenOf(current));
            used = source;
            return current;
        }
        String problem = causes.isEmpty()
                ? "found no credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, a profile or a role"
                : String.join("; ", causes);
        throw isPassing ? SdkClientException.create(problem) : refusal(problem);
    }

    private List<Source> sources() {
        return List.of(
                Source.of(
                        "Java's system properties",
                        System.getProperty("aws.accessKeyId") != null,
                        SystemPropertyCredentialsProvider::create),
                Source.of(
                        "the environment",
                        isSet("AWS_ACCESS_KEY_ID") || isSet("AWS_SECRET_ACCESS_KEY"),
                        EnvironmentVariableCredentialsProvider::create),
                Source.of("the web identity", hasWebIdentity(), this::webIdentity),
                Source.of("the profile", isSet("AWS_PROFILE") || hasProfile(), ProfileCredentialsProvider::create),
                Source.of(
                        "the container's role",
                        isSet("AWS_CONTAINER_CREDENTIALS_FULL_URI") || isSet("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"),
                        () -> ContainerCredentialsProvider.builder().build()),
                Source.of("the instance's role", false, InstanceProfileCredentialsProvider::create));
    }

    private static boolean hasWebIdentity() {
        return SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE.getStringValue().isPresent();
    }

    private AwsCredentialsProvider webIdentity() {
        if (!hasWebIdentity()) {
            throw SdkClientException.create("AWS_WEB_IDENTITY_TOKEN_FILE is not set");
        }
        Region region;
        try {
            region = new DefaultAwsRegionProviderChain().getRegion();
        } catch (SdkClientException e) {
            region = Region.AWS_GLOBAL; // as in the library
        }
        StsClient sts = StsClient.builder()
                .httpClient(http.get())
                .region(region)
                .credentialsProvider(AnonymousCredentialsProvider.create())
                .build();
        return StsWebIdentityTokenFileCredentialsProvider.builder()
                .stsClient(sts)
                .build();
    }

    /** A profile that only names a region is not meant to give credentials. */
    private static boolean hasProfile() {
        try {
            return ProfileFile.defaultProfileFile().profile("default").stream()
                    .flatMap(profile -> profile.properties().keySet().stream())
                    .anyMatch(name -> name.matches("aws_.*|role_arn|credential_.*|sso_.*"));
        } catch (RuntimeException e) {
            return true; // the source reports what is wrong with the file
        }
    }

    private boolean isSet(String variable) {
        return !environment.getOrDefault(variable, "").isEmpty();
    }

    /** These go into headers, and the JDK quotes a header that it refuses. */
    private static void requirePrintable(Source source, String what, String value) {
        if (!PRINTABLE.matcher(value).matches()) {
            throw refusal("the " + what + " from " + source.name
                    + " has a line break, a space or a character that is not ASCII");
        }
    }

    private static String tokenOf(AwsCredentials credentials) {
        return credentials instanceof AwsSessionCredentials session ? session.sessionToken() : "";
    }

    private static String textOf(RuntimeException failure) {
        if (failure instanceof AwsServiceException service && service.awsErrorDetails() != null) {
            return service.awsErrorDetails().errorCode() + " (HTTP " + service.statusCode() + "): "
                    + service.awsErrorDetails().errorMessage();
        }
        return failure instanceof UncheckedIOException io
                ? IoFailures.describe(io.getCause())
                : IoFailures.describe(failure);
    }

    /** A service that is overloaded or out of reach, unlike a refusal or a bad setting. */
    private static boolean isPassing(Throwable failure) {
        if (failure instanceof SdkServiceException service) {
            return service.statusCode() >= HttpStatusCode.INTERNAL_SERVER_ERROR || service.isThrottlingException();
        }
        return failure instanceof SocketException
                || failure instanceof InterruptedIOException
                || failure instanceof UnknownHostException
                || (failure.getCause() != null && isPassing(failure.getCause()));
    }

    /** Not an I/O exception, which the library would retry. */
    private static RuntimeException refusal(String problem) {
        return new IllegalStateException(new RefusedException(problem));
    }
}
