package io.stele.spring;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.env.EnvironmentPostProcessor;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.core.convert.converter.Converter;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.validation.Errors;
import org.springframework.validation.Validator;

/** One bean for each way in which Spring derives a value. Each {@code toString} shows all of the bean's values. */
@Configuration
@EnableConfigurationProperties({ShopBeans.Shop.class, ShopBeans.Fixed.class})
@Import(ShopBeans.Scoped.class)
@SuppressWarnings("checkstyle:FinalClass")
class ShopBeans {
    record Money(int cents) {}

    record Address(String city, @DefaultValue("1") int floor) {}

    @ConfigurationProperties("fixed")
    record Fixed(@DefaultValue("1") int size) {}

    public static class Pool {
        private int size = 1;
        private String name;

        public int getSize() {
            return size;
        }

        public void setSize(int value) {
            size = value;
        }

        public String getName() {
            return name;
        }

        public void setName(String value) {
            name = value;
        }

        @Override
        public String toString() {
            return name + "*" + size;
        }
    }

    @ConfigurationProperties("shop")
    public static class Shop implements Validator {
        private final Map<String, Money> prices = new TreeMap<>(Map.of("water", new Money(0)));
        private final Map<Integer, String> messages = new TreeMap<>();
        private final List<Pool> pools = new ArrayList<>();
        private final Pool main = new Pool();
        private final Object lock = new Object();
        final AtomicInteger visits = new AtomicInteger();
        private int maxItems = 5;
        private List<String> tags = List.of("new");
        private Duration timeout = Duration.ofSeconds(1);
        private Address address;
        private String id;
        private Pattern filter;
        private int doubled;

        @Value("${currency:EUR}")
        private String currency;

        public Map<String, Money> getPrices() {
            return prices;
        }

        public Map<Integer, String> getMessages() {
            return messages;
        }

        public List<Pool> getPools() {
            return pools;
        }

        public Pool getMain() {
            return main;
        }

        public int getMaxItems() {
            return maxItems;
        }

        public void setMaxItems(int value) {
            maxItems = value;
        }

        public List<String> getTags() {
            return tags;
        }

        public void setTags(List<String> value) {
            tags = value;
        }

        public Duration getTimeout() {
            return timeout;
        }

        public void setTimeout(Duration value) {
            timeout = value;
        }

        public Address getAddress() {
            return address;
        }

        public void setAddress(Address value) {
            address = value;
        }

        public String getId() {
            return id;
        }

        public void setId(String value) {
            id = value;
        }

        public void setFilter(String value) {
            filter = Pattern.compile(value);
        }

        @PostConstruct
        void derive() {
            if (maxItems == 13) {
                throw new IllegalStateException("13 is unlucky");
            }
            doubled = 2 * maxItems;
        }

        @Override
        public boolean supports(Class<?> type) {
            return type == Shop.class;
        }

        @Override
        public void validate(Object shop, Errors errors) {
            if (((Shop) shop).maxItems > 100) {
                errors.rejectValue("maxItems", "above 100");
            }
        }

        @Override
        public String toString() {
            synchronized (lock) {
                return Arrays.asList(
                                prices, messages, pools, main, maxItems, tags, timeout, address, filter, doubled,
                                currency)
                        .toString();
            }
        }
    }

    /** Like a connection pool. */
    public static class Connections extends Pool {
        static final AtomicInteger OPEN = new AtomicInteger();

        @PostConstruct
        void open() {
            OPEN.incrementAndGet();
        }

        @PreDestroy
        void close() {
            OPEN.decrementAndGet();
        }
    }

    @Bean
    @ConfigurationPropertiesBinding
    static Converter<String, Money> money() {
        return new Converter<>() {
            @Override
            public Money convert(String text) {
                return new Money(100 * Integer.parseInt(text));
            }
        };
    }

    @Bean
    @ConfigurationProperties("made")
    Pool made(@Value("${currency:EUR}") String currency) {
        Pool pool = new Pool();
        pool.setSize(8);
        pool.setName(currency);
        return pool;
    }

    @Bean
    @ConfigurationProperties("derived")
    Pool derived(Shop shop) {
        Pool pool = new Pool();
        pool.setSize(shop.getMaxItems());
        return pool;
    }

    @Bean
    @ConfigurationProperties("connections")
    Connections connections() {
        return new Connections();
    }

    @Bean
    @ConfigurationProperties(prefix = "strict", ignoreUnknownFields = false)
    Pool proxied() {
        return new Pool();
    }

    @Bean
    static BeanPostProcessor proxies() {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                return name.equals("proxied") ? new ProxyFactory(bean).getProxy() : bean;
            }
        };
    }

    /** Like a library that decrypts values: it wraps the sources that exist at the start. */
    @Bean
    static BeanFactoryPostProcessor reversing(ConfigurableEnvironment environment) {
        return factory -> environment.getPropertySources().forEach(source -> {
            if (source instanceof OriginTrackedMapPropertySource inner) {
                environment.getPropertySources().replace(inner.getName(), new Reversing(inner));
            }
        });
    }

    private static final class Reversing extends EnumerablePropertySource<EnumerablePropertySource<?>> {
        Reversing(EnumerablePropertySource<?> inner) {
            super(inner.getName(), inner);
        }

        @Override
        public String[] getPropertyNames() {
            return source.getPropertyNames();
        }

        @Override
        public Object getProperty(String property) {
            Object value = source.getProperty(property);
            return value instanceof String text && text.startsWith("reverse-")
                    ? new StringBuilder(text.substring(8)).reverse().toString()
                    : value;
        }
    }

    /** Like Spring Cloud's decryption, it adds a source with the values that it has changed. See spring.factories. */
    static final class Capitalizing implements EnvironmentPostProcessor {
        @Override
        public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
            Object value = environment.getPropertySources().stream()
                    .map(source -> source.getProperty("made.name"))
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse("");
            if (value.toString().startsWith("capitalize-")) {
                Map<String, Object> changed =
                        Map.of("made.name", value.toString().toUpperCase(Locale.ROOT));
                environment.getPropertySources().addFirst(new MapPropertySource("capitalized", changed));
            }
        }
    }

    @Bean
    StringBuilder injected(@Value("${currency:EUR}") String currency) {
        return new StringBuilder(currency);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.cloud.context.scope.refresh.RefreshScope")
    static final class Scoped {
        @Bean
        @Scope(value = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
        @ConfigurationProperties("scoped")
        Pool scopedProperties() {
            return new Pool();
        }

        @Bean
        @Scope(value = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
        Pool scopedValues(@Value("#{${base:1} + 1}") int size, @Value("${shop.timeout:1s}") Duration timeout) {
            Pool pool = new Pool();
            pool.setSize(size);
            pool.setName(timeout.toString());
            return pool;
        }
    }
}
