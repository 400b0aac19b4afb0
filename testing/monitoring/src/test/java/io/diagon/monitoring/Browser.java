package io.diagon.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Poll;
import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.Keys;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import tools.jackson.databind.json.JsonMapper;

/** Debian's Chromium without a window. Every method that looks for an element waits for it. */
final class Browser implements AutoCloseable {
    private static final File BROWSER = new File("/usr/bin/chromium");
    private static final File DRIVER = new File("/usr/bin/chromedriver");
    private static final int MAX_TAB_STOPS = 300;

    /** Also finds the elements of the editor, which has a shadow root. */
    private static final String SELECT = """
        const roots = [document, document.querySelector('.editor')?.shadowRoot].filter(Boolean);
        return roots.flatMap(root => [...root.querySelectorAll(arguments[0])])""";

    private final ChromeDriver driver;
    private final String base;

    static boolean isInstalled() {
        return BROWSER.canExecute() && DRIVER.canExecute();
    }

    Browser(String base) {
        ChromeOptions options = new ChromeOptions()
                .setBinary(BROWSER)
                .addArguments(
                        "--headless",
                        "--disable-gpu",
                        "--disable-dev-shm-usage",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--disable-sync",
                        "--disable-quic",
                        "--window-size=1400,1000");
        if (System.getProperty("user.name").equals("root")) {
            options.addArguments("--no-sandbox"); // Chromium has none for root
        }
        options.setAcceptInsecureCerts(true);
        options.setCapability("goog:loggingPrefs", Map.of("browser", "WARNING", "performance", "ALL"));
        this.driver = new ChromeDriver(
                new ChromeDriverService.Builder().usingDriverExecutable(DRIVER).build(), options);
        this.base = base;
    }

    void open(String path) {
        driver.get(base + path);
    }

    void reload() {
        driver.navigate().refresh();
    }

    void resize(int width, int height) {
        driver.manage().window().setSize(new Dimension(width, height));
    }

    /** Whether a user sees the middle of the element without scrolling. */
    boolean isInView(String selector, String text) {
        return Boolean.TRUE.equals(run("""
            const {x, y, width, height} = arguments[0].getBoundingClientRect();
            return document.elementFromPoint(x + width / 2, y + height / 2) === arguments[0]""", find(selector, text)));
    }

    Object run(String script, Object... arguments) {
        return driver.executeScript(script, arguments);
    }

    @SuppressWarnings("unchecked")
    List<String> texts(String selector) {
        return (List<String>) run(SELECT + ".map(each => each.textContent.replace(/\\s+/g, ' ').trim())", selector);
    }

    void await(String selector, Predicate<List<String>> condition) {
        Poll.until(selector, () -> {
            List<String> texts = texts(selector);
            assertThat(condition.test(texts)).as("%s", texts).isTrue();
            return true;
        });
    }

    /** Waits for an element that contains the text. */
    void await(String selector, String text) {
        await(selector, texts -> texts.stream().anyMatch(each -> each.contains(text)));
    }

    WebElement find(String selector, String text) {
        AtomicReference<Object> found = new AtomicReference<>();
        Poll.until(selector + " with " + text, () -> {
            found.set(run(SELECT + ".find(each => each.textContent.includes(arguments[1]))", selector, text));
            return found.get() != null;
        });
        return (WebElement) found.get();
    }

    void click(String selector, String text) {
        Poll.until("a click on " + selector, () -> {
            try {
                find(selector, text).click();
                return true;
            } catch (StaleElementReferenceException renderedAgain) {
                return false;
            }
        });
    }

    /** Drags over an element. The positions are shares of its width. */
    void drag(String selector, double from, double to) {
        WebElement element = find(selector, "");
        int width = element.getSize().getWidth();
        new Actions(driver)
                .moveToElement(element, (int) ((from - 0.5) * width), 0)
                .clickAndHold()
                .moveByOffset((int) ((to - from) * width), 0)
                .release()
                .perform();
    }

    /** Types into the element that has the focus. */
    void type(CharSequence... keys) {
        new Actions(driver).sendKeys(keys).perform();
    }

    void control(CharSequence key) {
        new Actions(driver)
                .keyDown(Keys.CONTROL)
                .sendKeys(key)
                .keyUp(Keys.CONTROL)
                .perform();
    }

    /** Presses the tab key until such an element has the focus. */
    void tabTo(String selector, String text) {
        find(selector, text);
        for (int stop = 0; stop < MAX_TAB_STOPS; stop++) {
            if (Boolean.TRUE.equals(run(
                    "return document.activeElement.matches(arguments[0]) && "
                            + "document.activeElement.textContent.includes(arguments[1])",
                    selector,
                    text))) {
                return;
            }
            type(Keys.TAB);
        }
        throw new AssertionError("the tab key does not reach " + selector + " with " + text);
    }

    /** Presses a button that copies, and returns the text. */
    String copy(String selector, String text) {
        run("window.copied = null; navigator.clipboard.writeText = async text => window.copied = text");
        click(selector, text);
        return (String) run("return window.copied");
    }

    /** Returns the errors and warnings of the browser's console since the last call. */
    List<String> takeErrors() {
        return driver.manage().logs().get("browser").getAll().stream()
                .map(LogEntry::getMessage)
                .toList();
    }

    /** Returns the URLs that pages have requested since the last call. */
    List<String> takeRequests() {
        return driver.manage().logs().get("performance").getAll().stream()
                .map(entry -> JsonMapper.shared().readTree(entry.getMessage()).get("message"))
                .filter(event -> event.get("method").asString().equals("Network.requestWillBeSent"))
                .filter(event -> event.at("/params/documentURL").asString().startsWith("http"))
                .map(event -> event.at("/params/request/url").asString())
                .toList();
    }

    /** Fails if the page has logged an error or has asked another host. */
    @Override
    public void close() {
        try {
            assertThat(takeErrors()).isEmpty();
            assertThat(takeRequests()).isNotEmpty().allMatch(url -> url.startsWith(base + "/"));
        } finally {
            driver.quit();
        }
    }
}
