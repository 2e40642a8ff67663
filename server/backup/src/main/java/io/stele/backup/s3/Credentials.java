package io.stele.backup.s3;

import io.stele.backup.RefusedException;
import io.stele.protocol.Secrets;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.utils.Lazy;

/** The library's chain of credentials. This keeps them out of messages, and words the chain's failure. */
final class Credentials implements AwsCredentialsProvider {
    private static final Pattern PRINTABLE = Pattern.compile("[!-~]*");

    private final Map<String, String> environment;
    private final Lazy<AwsCredentialsProvider> chain;
    private volatile AwsCredentials current;

    Credentials(Map<String, String> environment, Supplier<SdkHttpClient> http) {
        this.environment = environment;
        chain = new Lazy<>(() -> chain(http));
    }

    /** Those of the environment, and the credentials in use, wherever they came from. */
    Secrets secrets() {
        AwsCredentials known = current;
        Secrets secrets = Secrets.of(environment, List.of());
        return known == null ? secrets : secrets.and(known.secretAccessKey()).and(tokenOf(known));
    }

    @Override
    @SuppressWarnings("UnusedException") // the refusal has its text
    public AwsCredentials resolveCredentials() {
        AwsCredentials found;
        try {
            found = chain.getValue().resolveCredentials();
        } catch (RuntimeException e) {
            // The chain lists its sources twice, the second time with their failures.
            String causes = String.valueOf(e.getMessage()).replaceFirst("^Unable to load .*?\\) : ", "");
            if (current != null) { // a source that has worked may recover
                throw SdkClientException.create("cannot get credentials from their source again: " + causes, e);
            }
            throw refusal("found no credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, a profile or a role;"
                    + " cannot get credentials from " + causes);
        }
        requirePrintable("access key ID", found.accessKeyId());
        requirePrintable("session token", tokenOf(found));
        current = found;
        return found;
    }

    /** The default chain would reach the token service of a web identity without our proxy and CA. */
    private static AwsCredentialsProvider chain(Supplier<SdkHttpClient> http) {
        if (SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE.getStringValue().isEmpty()) {
            return DefaultCredentialsProvider.builder().build();
        }
        return AwsCredentialsProviderChain.of(
                SystemPropertyCredentialsProvider.create(),
                EnvironmentVariableCredentialsProvider.create(),
                webIdentity(http.get()),
                ProfileCredentialsProvider.create(),
                ContainerCredentialsProvider.builder().build(),
                InstanceProfileCredentialsProvider.create());
    }

    private static AwsCredentialsProvider webIdentity(SdkHttpClient http) {
        Region region;
        try {
            region = new DefaultAwsRegionProviderChain().getRegion();
        } catch (SdkClientException e) {
            region = Region.AWS_GLOBAL; // as in the library
        }
        StsClient sts = StsClient.builder()
                .httpClient(http)
                .region(region)
                .credentialsProvider(AnonymousCredentialsProvider.create())
                .build();
        return StsWebIdentityTokenFileCredentialsProvider.builder()
                .stsClient(sts)
                .build();
    }

    /** These go into headers, and the JDK quotes a header that it refuses. */
    private static void requirePrintable(String what, String value) {
        if (!PRINTABLE.matcher(value).matches()) {
            throw refusal("the " + what + " has a line break, a space or a character that is not ASCII");
        }
    }

    private static String tokenOf(AwsCredentials credentials) {
        return credentials instanceof AwsSessionCredentials session ? session.sessionToken() : "";
    }

    /** Not an I/O exception, which the library would retry. */
    private static RuntimeException refusal(String problem) {
        return new IllegalStateException(new RefusedException(problem));
    }
}
