<?php

declare(strict_types=1);

namespace MedProof;

/** What the node's page `/widget/` wrote into `config.json` when the plug-in was downloaded. */
final class Config
{
    public const NODES_OPTION = 'medproof_nodes';

    public Anchor $anchor;
    /** The hash of the widget's script. */
    public string $integrity;
    /** @var array<string, string> The widget's optional attributes, such as `look`. */
    public array $attributes;
    private string $script;
    /** @var string[] */
    private array $defaultNodes;

    private function __construct()
    {
    }

    /** Returns null if the file is missing or incomplete. */
    public static function load(string $path): ?self
    {
        $json = is_readable($path) ? json_decode((string) file_get_contents($path), true) : null;
        if (!isset($json['anchor'], $json['integrity'], $json['attributes'], $json['script'], $json['nodes'])) {
            return null;
        }
        $anchor = Anchor::fromBase64($json['anchor']);
        if ($anchor === null) {
            return null;
        }
        $config = new self();
        $config->anchor = $anchor;
        $config->integrity = $json['integrity'];
        $config->attributes = $json['attributes'];
        $config->script = $json['script'];
        $config->defaultNodes = $json['nodes'];
        return $config;
    }

    /** @return string[] The nodes from the settings page, or else those chosen at the download. */
    public function nodes(): array
    {
        $saved = get_option(self::NODES_OPTION);
        return is_array($saved) && $saved !== [] ? $saved : $this->defaultNodes;
    }

    public function scriptUrl(): string
    {
        return plugins_url($this->script, PLUGIN_FILE);
    }

    public function printWidgetScript(): void
    {
        // A CDN may serve the script from another origin, and `integrity` then needs CORS.
        wp_print_script_tag(['type' => 'module', 'src' => $this->scriptUrl(), 'integrity' => $this->integrity, 'crossorigin' => 'anonymous']);
    }
}
