package example;

import org.springframework.boot.context.properties.ConfigurationProperties;

/** Follows the key {@code config/greeter/greeter.text}. */
@ConfigurationProperties("greeter")
public class GreeterProperties {
    private volatile String text = "hello";

    public String getText() {
        return text;
    }

    public void setText(String text) {
        this.text = text;
    }
}
